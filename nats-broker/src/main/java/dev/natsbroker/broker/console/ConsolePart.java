package dev.natsbroker.broker.console;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.server.service.Part;
import org.jspecify.annotations.Nullable;

/** The web console as a part of the broker. */
public final class ConsolePart implements Part {
    static final String NAME = "console";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean isEnabled(BrokerOptions options) {
        return options.console().enabled();
    }

    @Override
    public @Nullable TlsOptions tlsIn(BrokerOptions options) {
        return options.consoleTls();
    }

    @Override
    public Running open(Setup setup) {
        return new ConsolePort(setup);
    }
}
