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

    /** Null if the port is not open, or has no TLS. */
    public @Nullable TlsOptions tlsIn(BrokerOptions options) {
        return switch (this) {
            case CLIENT -> options.tls();
            case WEBSOCKET ->
                options.webSocket().enabled() ? options.webSocket().tls() : null;
            case MQTT -> options.mqtt().enabled() ? options.mqtt().tls() : null;
            case CONSOLE -> options.console().enabled() ? options.console().tls() : null;
            case CLUSTER -> options.cluster().enabled() ? options.cluster().tls() : null;
            case GATEWAY -> options.gateway().enabled() ? options.gateway().tls() : null;
            case LEAFNODE -> options.leafNodes().enabled() ? options.leafNodes().tls() : null;
        };
    }
}
