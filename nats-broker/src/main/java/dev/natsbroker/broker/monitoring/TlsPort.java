package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.TlsOptions;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The ports that can have a certificate. */
public enum TlsPort {
    CLIENT,
    WEBSOCKET,
    MQTT,
    CONSOLE,
    CLUSTER,
    GATEWAY,
    LEAFNODE;

    /** Its name in meters and findings. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Null if the port has no TLS. */
    public @Nullable TlsOptions tlsIn(BrokerOptions options) {
        return switch (this) {
            case CLIENT -> options.tls();
            case WEBSOCKET -> options.webSocket().tls();
            case MQTT -> options.mqtt().tls();
            case CONSOLE -> options.console().tls();
            case CLUSTER -> options.cluster().tls();
            case GATEWAY -> options.gateway().tls();
            case LEAFNODE -> options.leafNodes().tls();
        };
    }
}
