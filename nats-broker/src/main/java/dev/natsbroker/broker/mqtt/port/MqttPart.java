package dev.natsbroker.broker.mqtt.port;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.server.service.Part;
import org.jspecify.annotations.Nullable;

/** MQTT as a part of the broker. */
public final class MqttPart implements Part {
    static final String NAME = "mqtt";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean isEnabled(BrokerOptions options) {
        return options.mqtt().enabled();
    }

    @Override
    public @Nullable TlsOptions tlsIn(BrokerOptions options) {
        return options.mqtt().tls();
    }

    @Override
    public Running open(Setup setup) {
        return new MqttPort(setup);
    }
}
