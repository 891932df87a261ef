package dev.natsbroker.broker.server.clients;

import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.auth.LoginRequirements;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.connection.ClientSettings;
import dev.natsbroker.broker.jwt.AccountChange;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.protocol.ServerInfo;
import dev.natsbroker.broker.server.service.Part;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.Service;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Keeps the settings and the INFO of all clients current: after a reload, when the cluster changes, and in lame duck mode. Thread-safe. */
public final class ClientService implements Service {
    private final BrokerView view;
    private final Supplier<ConnectionAdmission> admission;
    private final ConnectUrls urls = new ConnectUrls();
    private final List<Part.Running> parts = new CopyOnWriteArrayList<>();

    /** Held only briefly for a computation, so that event loops may take it. */
    private final Object publishing = new Object();

    /** @param admission the current rules, which determine what INFO requires of clients */
    public ClientService(BrokerView view, Supplier<ConnectionAdmission> admission) {
        this.view = view;
        this.admission = admission;
    }

    /** The settings before the ports are open. */
    public static ClientSettings initialSettings(ServerConfiguration configuration, String serverId) {
        BrokerOptions options = configuration.options();
        LoginRequirements login = configuration.admission().requirementsOf(ConnectionType.STANDARD);
        return Settings.of(
                options,
                Settings.info(
                        options,
                        serverId,
                        options.listen().host(),
                        options.listen().port(),
                        login,
                        false));
    }

    /** Keeps the settings of the clients of a part current, too. */
    public void include(Part.Running part) {
        parts.add(part);
    }

    /** The addresses that INFO lists. Call {@link #announce} after a change. */
    public ConnectUrls urls() {
        return urls;
    }

    /** Sends the current INFO to the connected clients. */
    public void announce() {
        publish();
        view.clients().announceInfo();
    }

    @Override
    public void start() {
        publish();
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        return this::publish;
    }

    @Override
    public Runnable prepareAccounts(ServerConfiguration next, AccountChange change) {
        return () -> change.accounts().forEach(view.clients()::refresh);
    }

    @Override
    public void enterLameDuckMode() {
        announce();
    }

    @Override
    public void stop() {
        view.clients().closeAll();
    }

    private void publish() {
        synchronized (publishing) {
            BrokerOptions options = view.options();
            ClientSettings standard = Settings.of(
                    options, info(options, options.listen().host(), view.clientAddress(), ConnectionType.STANDARD));
            InetSocketAddress webSocket = view.webSocketAddress();
            parts.forEach(Part.Running::configureClients);
            view.clients().reconfigure(standard, webSocket == null ? standard : webSocketSettings(options, webSocket));
        }
    }

    private ClientSettings webSocketSettings(BrokerOptions options, InetSocketAddress address) {
        WebSocketOptions webSocket = options.webSocket();
        BrokerOptions applied = webSocket.applyTo(options);
        return Settings.of(
                applied.toBuilder()
                        .authorization(authorization -> authorization.timeout(webSocket.authTimeout(options)))
                        .build(),
                info(applied, webSocket.host(), address, ConnectionType.WEBSOCKET)
                        .overWebSocket());
    }

    private ServerInfo info(BrokerOptions options, String host, InetSocketAddress address, ConnectionType type) {
        return Settings.info(view, options, host, address, admission.get().requirementsOf(type), urls.of(type));
    }
}
