package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.monitoring.PartView;
import dev.natsbroker.broker.system.SystemServices;
import dev.natsbroker.broker.transport.TlsSetup;
import dev.natsbroker.broker.websocket.WebSocketListener;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An optional protocol or site with a port of its own. The broker names it only in its list of parts, and loads nothing else of it unless it is
 * enabled.
 */
public interface Part {
    /** An open part. */
    interface Running extends Service, PartView {
        /** Derives the settings of its clients, if they have their own: whenever those of all clients change. Any thread, one at a time. */
        default void configureClients() {}
    }

    /**
     * What a part is opened with.
     *
     * @param tls for its port; null for plaintext
     * @param admission the current rules for logins
     * @param webSocket the WebSocket port, which it may share; null without one
     * @param system the services of the system account, to which it may add its own
     */
    record Setup(
            ServerContext server,
            @Nullable TlsSetup tls,
            Supplier<ConnectionAdmission> admission,
            @Nullable WebSocketListener webSocket,
            SystemServices system) {}

    /** The name of its block in the configuration, and of its meters. */
    String name();

    boolean isEnabled(BrokerOptions options);

    /** The TLS of its port; null for plaintext. */
    @Nullable
    TlsOptions tlsIn(BrokerOptions options);

    /** Binds its port. */
    Running open(Setup setup);
}
