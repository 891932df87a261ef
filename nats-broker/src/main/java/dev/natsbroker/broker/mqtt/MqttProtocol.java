package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.ClientProtocol;
import dev.natsbroker.broker.connection.Login;
import dev.natsbroker.broker.link.Inbound;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.mqtt.packet.ProtocolLevel;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.session.AccountSessions;
import dev.natsbroker.broker.mqtt.session.SessionLifecycle;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreException;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ConnectOptions;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.subject.Subjects;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The life cycle of an MQTT connection: CONNECT, login, session, CONNACK, and the reason of its end. Owned by the event loop. */
final class MqttProtocol implements ClientProtocol, LoginQueue.Applicant {

    /** The time for the CONNECT on a port without logins, where a slow link is the only reason to be late. */
    private static final Duration OPEN_PORT_TIMEOUT = Duration.ofMinutes(1);

    /** The time that the server may take for a login. */
    private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(10);

    private final MqttServer server;
    private final ClientConnection connection;
    private final LoopResources resources;
    private final MqttLoop loop;
    private final Login login;
    private final PacketTrace trace;
    private final PacketReader reader;

    /** The account under which the device is in the {@link LoginQueue}. */
    private @Nullable String queuedIn;

    private boolean isWaitingInQueue;

    private volatile ConnectOptions options = ConnectOptions.DEFAULTS;
    private volatile @Nullable String clientId;
    private volatile @Nullable PacketDispatcher dispatcher;
    private @Nullable PacketWriter writer;
    private @Nullable ConnectRequest connect;
    private @Nullable SessionLifecycle lifecycle;
    private @Nullable Disconnection disconnection;
    private Timers.@Nullable Timer loginTimeout;
    private SizeLimits limits = SizeLimits.ofMessages(0, 0);
    private volatile ProtocolLevel level = ProtocolLevel.DEFAULT;
    private int suspensions;

    MqttProtocol(MqttServer server, ClientConnection connection, LoopResources resources) {
        this.server = server;
        this.connection = connection;
        this.resources = resources;
        this.loop = resources.loop();
        this.login = new Login(this, connection, loop.clients(), loop.context());
        this.trace = new PacketTrace(connection, loop.log());
        this.reader = new PacketReader(connection, this, resources, trace);
    }

    @Override
    public Inbound.Reader reader() {
        return reader;
    }

    @Override
    public void greet(boolean admitted, boolean withInfo) {
        if (!admitted) {
            connection.fail(ProtocolError.MAX_CONNECTIONS);
        }
    }

    @Override
    public void begin() {
        Duration configured = loop.options().mqtt().authTimeout(loop.options());
        Duration timeout = login.requirements().authRequired() || configured.compareTo(OPEN_PORT_TIMEOUT) > 0
                ? configured
                : OPEN_PORT_TIMEOUT;
        // A busy loop reads its sockets first, in which the CONNECT may have waited.
        loginTimeout = loop.after(timeout, () -> loop.context().executeNext(() -> closeWithoutConnect(timeout)));
    }

    private void closeWithoutConnect(Duration timeout) {
        if (clientId == null && !connection.isClosing()) {
            String text = "Authentication Timeout: no MQTT CONNECT within " + timeout.toMillis()
                    + " ms; for slow links, raise the timeout in the authorization block of mqtt";
            connection.refused(Level.WARN, RefusalCause.LOGIN_TIMEOUT.of(text));
            connection.close(CloseReason.AUTHENTICATION_TIMEOUT);
        }
    }

    /** A refusal is written with as much as is known of the client by then. */
    void onConnect(byte[] bytes, int start, int body, int end) {
        if ((bytes[start] & 0x0f) == 0) { // a TLS record reads as a CONNECT with flags
            connection.speaksProtocol();
        }
        writer = newWriter(MqttProperties.NO_PROPERTIES);
        level = ProtocolLevel.of(bytes, body, end);
        writer = newWriter(MqttProperties.NO_PROPERTIES);
        byte[] translated = level.translateConnect(bytes, start, body, end);
        MqttConnectMessage packet =
                (MqttConnectMessage) resources.codec(level.isV5()).decode(translated, 0, translated.length);
        trace.connect(packet, level);
        writer = newWriter(packet.variableHeader().properties());
        connect = new ConnectRequest(packet, level, loop);
        clientId = connect.clientId();
        options = connection.complete(connect.credentials());
        startLoginTimeout();
        queuedIn = login.delegatingAccount();
        isWaitingInQueue = queuedIn != null && !resources.logins().enter(queuedIn, this);
        if (!isWaitingInQueue) {
            guarded(login::logIn);
        }
    }

    private PacketWriter newWriter(MqttProperties requested) {
        return new PacketWriter(connection, resources, trace, level.isV5(), requested);
    }

    private void startLoginTimeout() {
        loop.cancel(loginTimeout);
        loginTimeout = loop.after(LOGIN_TIMEOUT, () -> {
            String problem = "the login was not checked within " + LOGIN_TIMEOUT.toMinutes() + " minutes";
            connection.refused(Level.WARN, RefusalCause.LOGIN_UNDECIDED.of("Authentication Timeout: " + problem));
            close(new Disconnection(CloseReason.AUTHENTICATION_TIMEOUT, ReasonCode.SERVER_BUSY, problem));
        });
    }

    /** Whether the login waits for those of other devices. */
    boolean awaitsTurn() {
        return login.awaitsPasswordCheck() || isWaitingInQueue;
    }

    private void leaveLoginQueue() {
        if (queuedIn != null) {
            resources.logins().leave(queuedIn, this);
            queuedIn = null;
            isWaitingInQueue = false;
        }
    }

    @Override
    public void takeTurn() {
        loop.execute(() -> {
            if (isWaitingInQueue) {
                isWaitingInQueue = false;
                guarded(login::logIn);
            }
        });
    }

    @Override
    public void admitted() {
        leaveLoginQueue();
        loop.cancel(loginTimeout);
        loginTimeout = null;
        limits = currentLimits();
        connection.identify();
        loop.clients().watcher().loggedIn(connection);
        guarded(() -> attach(Objects.requireNonNull(connect)));
    }

    private void attach(ConnectRequest request) {
        AccountSessions sessions = server.sessionsOf(login.account(), loop);
        AccountStores stores = sessions.storesOn(loop);
        DevicePermissions permissions = new DevicePermissions(login);
        Device device = new Device(
                connection,
                this,
                resources,
                Objects.requireNonNull(writer),
                stores,
                permissions,
                new PublishGuard(connection, login, this::limits, permissions, stores));
        LiveDelivery delivery = new LiveDelivery(device);
        Permissions checked = login.permissions();
        lifecycle = SessionLifecycle.connect(
                sessions, stores, new DeviceLink(device, delivery), request.session(device.guard()));
        suspendUntil(lifecycle.session().thenCompose(session -> {
            if (connection.isClosing()) {
                return Stages.done();
            }
            device.writer().accept(request.connAck(session.isPresent(), limits.packetMax()));
            PacketDispatcher accepted = new PacketDispatcher(device, session, delivery, request.receiveMaximum());
            connect = null;
            dispatcher = accepted;
            reader.connected(accepted, request.keepAliveSeconds());
            CompletableFuture<Void> resumed = accepted.resume();
            if (login.permissions() != checked) {
                accepted.rightsChanged();
            }
            return resumed;
        }));
    }

    /** Reads no further packet until {@code operation} has completed; its failure closes the connection. */
    void suspendUntil(CompletableFuture<Void> operation) {
        suspensions++;
        Stages.onFailure(operation, this::failed).thenRun(() -> {
            suspensions--;
            resumeLater();
        });
    }

    void resumeLater() {
        loop.execute(() -> {
            if (isDecoding()) {
                guarded(connection::resumeDecoding);
            }
        });
    }

    @Override
    public boolean isDecoding() {
        PacketDispatcher packets = dispatcher;
        return suspensions == 0
                && !connection.isClosing()
                && !connection.throttle().isPaused()
                && (packets == null ? connect == null : !packets.isFull());
    }

    /** Runs a step outside of a read; its failure closes the connection. */
    void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    void failed(Throwable failure) {
        if (StoreException.is(failure, StoreException.Kind.CONFLICT)) {
            takenOver();
        } else if (!connection.isClosing()) {
            Disconnection reason = Disconnection.of(Stages.cause(failure));
            if (reason.closeReason() == CloseReason.STORE_FAILURE) {
                loop.count(MqttCounters.Event.STORE_FAILURE);
            }
            connection.refused(reason.cause(), reason.logText());
            close(reason);
        }
    }

    void takenOver() {
        if (!connection.isClosing()) {
            loop.count(MqttCounters.Event.TAKEOVER);
            String id = "client ID " + Subjects.quote(String.valueOf(clientId));
            connection.refused(
                    Level.INFO,
                    RefusalCause.CLIENT_REPLACED
                            .of("Replaced by a client with the same " + id)
                            .by(id));
            connection.close(CloseReason.DUPLICATE_CLIENT_ID);
        }
    }

    private void close(Disconnection reason) {
        disconnection = reason;
        connection.close(reason.closeReason());
    }

    @Override
    public void end(CloseReason reason) {
        PacketDispatcher packets = dispatcher;
        Disconnection told = disconnection == null ? Disconnection.of(reason) : disconnection;
        if (told != null && writer != null && packets == null) {
            writer.refuse(told.code(), told.problem());
        } else if (told != null && writer != null) {
            writer.disconnect(told.code(), told.problem());
        }
        loop.cancel(loginTimeout);
        if (reason == CloseReason.CLIENT_CLOSED && awaitsTurn()) {
            connection.refused(
                    Level.DEBUG, RefusalCause.LOGIN_UNDECIDED.of("The device has left before its login was checked"));
        }
        leaveLoginQueue();
        reader.close();
        if (lifecycle != null) {
            lifecycle.detach(packets == null ? Stages.done() : packets.close());
        }
        login.end();
    }

    @Override
    public boolean canDepart() {
        return dispatcher != null && level.isV5();
    }

    @Override
    public void announceDeparture() {
        close(new Disconnection(CloseReason.KICKED, ReasonCode.USE_ANOTHER_SERVER, "connect to another server"));
    }

    @Override
    public void settingsChanged() {
        trace.settingsChanged();
        login.settingsChanged();
    }

    @Override
    public void rightsChanged() {
        limits = currentLimits();
        PacketDispatcher packets = dispatcher;
        if (packets != null && !connection.isClosing()) {
            packets.rightsChanged();
        }
    }

    private SizeLimits currentLimits() {
        int serverMax = connection.settings().maxPayload();
        int userMax = login.maxPayload(serverMax);
        return level.isV5()
                ? SizeLimits.ofPackets(userMax, serverMax, loop.options().hasOtherServers())
                : SizeLimits.ofMessages(userMax, serverMax);
    }

    SizeLimits limits() {
        return limits;
    }

    ProtocolLevel level() {
        return level;
    }

    @Override
    public void countPublished() {
        PacketDispatcher packets = dispatcher;
        if (packets != null) {
            packets.flushCounts();
        }
    }

    @Override
    public Login login() {
        return login;
    }

    @Override
    public ConnectOptions options() {
        return options;
    }

    @Override
    public @Nullable String mqttClient() {
        return clientId;
    }

    @Override
    public boolean isConnecting() {
        return connect != null;
    }

    /** An MQTT server sends no pings. */
    @Override
    public long roundTripNanos() {
        return 0;
    }

    @Override
    public long lastActivityNanos() {
        return reader.lastPacketNanos();
    }

    @Override
    public int subscriptionCount() {
        return subscriptions().size();
    }

    @Override
    public List<Subscription> subscriptions() {
        PacketDispatcher packets = dispatcher;
        return packets == null ? List.of() : packets.subscriptions();
    }
}
