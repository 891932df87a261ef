package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.BrokerOptionsBuilder;

/** Applies the defaults of an embedded broker where no property is set. A configuration file is applied afterwards. */
final class EmbeddedBrokerOptions {
    private static final String LOCALHOST = "127.0.0.1";

    private final BrokerBinding binding;
    private final TemporaryStore store;

    EmbeddedBrokerOptions(BrokerBinding binding, TemporaryStore store) {
        this.binding = binding;
        this.store = store;
    }

    void applyTo(BrokerOptionsBuilder options) {
        if (isUnset("host")) {
            options.host(LOCALHOST);
        }
        if (isUnset("port")) {
            options.port(0);
        }
        if (isUnset("jetstream.enabled")) {
            options.jetStream(jetStream -> jetStream.enabled(true));
        }
        if (isUnset("jetstream.store-dir")) {
            options.jetStream(jetStream -> jetStream.storeDirectory(store.folder()));
        }
    }

    private boolean isUnset(String property) {
        return !binding.bound().isSet(property);
    }
}
