package dev.natsbroker.broker;

import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.auth.LoginRequirements;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.connection.ClientSettings;
import dev.natsbroker.broker.protocol.ServerInfo;
import java.util.concurrent.locks.ReentrantLock;

/** Gives clients the settings that follow from the options in force, and from what is known of other servers. Thread-safe. */
final class SettingsPublisher {
    private final BrokerRuntime broker;
    private final WebSocketPort webSocket;
    /** Held for the time of a calculation only, so that event loops may take it. */
    private final ReentrantLock publishing = new ReentrantLock();

    SettingsPublisher(BrokerRuntime broker, WebSocketPort webSocket) {
        this.broker = broker;
        this.webSocket = webSocket;
    }

    /** The settings before the ports are open. */
    static ClientSettings initial(BrokerOptions options, ConnectionAdmission admission, String serverId) {
        String host = options.listen().host();
        int port = options.listen().port();
        LoginRequirements login = admission.requirementsOf(ConnectionType.STANDARD);
        return Settings.of(options, Settings.info(options, serverId, host, port, login, false));
    }

    /** Gives all clients the settings that hold now. */
    void publish() {
        publishing.lock();
        try {
            BrokerOptions options = broker.options();
            String host = options.listen().host();
            int port = broker.clientAddress().getPort();
            ConnectionAdmission admission = broker.admission();
            ServerInfo info = Settings.info(
                    options,
                    broker.serverId(),
                    host,
                    port,
                    admission.requirementsOf(ConnectionType.STANDARD),
                    broker.isLameDuck());
            ClientSettings settings = Settings.of(options, inCluster(info, false));
            broker.clients()
                    .reconfigure(
                            settings,
                            webSocket.settings(
                                    options,
                                    broker.serverId(),
                                    admission.requirementsOf(ConnectionType.WEBSOCKET),
                                    broker.isLameDuck(),
                                    ofPort -> inCluster(ofPort, true),
                                    settings));
        } finally {
            publishing.unlock();
        }
    }

    private ServerInfo inCluster(ServerInfo info, boolean isWebSocket) {
        ClusterService others = broker.servers();
        return others == null ? info : others.addTo(info, isWebSocket);
    }
}
