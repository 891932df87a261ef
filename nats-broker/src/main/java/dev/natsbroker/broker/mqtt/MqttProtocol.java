package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.ClientProtocol;
import dev.natsbroker.broker.connection.Login;
import dev.natsbroker.broker.connection.MqttCounters;
import dev.natsbroker.broker.link.Inbound;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.mqtt.message.Topics;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.session.AccountSessions;
import dev.natsbroker.broker.mqtt.session.SessionLifecycle;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreException;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ConnectOptions;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.subject.Subjects;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The life cycle of an MQTT connection: CONNECT, login, session, CONNACK, and the reason of its end. Owned by the event loop. */
final class MqttProtocol implements ClientProtocol {

    private final MqttServer server;
    private final ClientConnection connection;
    private final LoopResources resources;
    private final MqttLoop loop;
    private final Login login;
    private final PacketReader reader;

    private volatile ConnectOptions options = ConnectOptions.DEFAULTS;
    private volatile @Nullable String clientId;
    private volatile @Nullable PacketDispatcher dispatcher;
    private @Nullable PacketWriter writer;
    private @Nullable ConnectRequest connect;
    private @Nullable SessionLifecycle lifecycle;
    private @Nullable Disconnection disconnection;
    private Timers.@Nullable Timer loginTimeout;
    private int maxPayload;
    private boolean isV5;
    private int suspensions;

    MqttProtocol(MqttServer server, ClientConnection connection, LoopResources resources) {
        this.server = server;
        this.connection = connection;
        this.resources = resources;
        this.loop = resources.loop();
        this.login = new Login(this, connection, loop.clients(), loop.context());
        this.reader = new PacketReader(connection, this, resources);
    }

    @Override
    public Inbound.Reader newReader() {
        return reader;
    }

    @Override
    public void greet(boolean admitted, boolean withInfo) {
        if (!admitted) {
            fail(ProtocolError.MAX_CONNECTIONS);
        }
    }

    @Override
    public void begin() {
        loginTimeout = loop.after(
                loop.options().mqtt().authTimeout(loop.options()), () -> fail(ProtocolError.AUTHENTICATION_TIMEOUT));
    }

    /** A refusal is written with as much as is known of the client by then. */
    void onConnect(byte[] bytes, int start, int body, int end) {
        writer = new PacketWriter(connection, resources, false, MqttProperties.NO_PROPERTIES);
        isV5 = ConnectRequest.isV5(bytes, body, end);
        writer = new PacketWriter(connection, resources, isV5, MqttProperties.NO_PROPERTIES);
        MqttConnectMessage packet = (MqttConnectMessage) resources.codec(isV5).decode(bytes, start, end);
        writer = new PacketWriter(
                connection, resources, isV5, packet.variableHeader().properties());
        connect = new ConnectRequest(packet, loop);
        clientId = connect.clientId();
        options = connection.complete(connect.credentials());
        login.logIn();
    }

    @Override
    public void admitted() {
        loop.cancel(loginTimeout);
        loginTimeout = null;
        maxPayload = login.maxPayload(connection.settings().maxPayload());
        connection.identify();
        loop.clients().watcher().loggedIn(connection);
        guarded(() -> attach(Objects.requireNonNull(connect)));
    }

    private void attach(ConnectRequest request) {
        AccountSessions sessions = server.sessionsOf(login.account(), loop);
        AccountStores stores = sessions.storesOn(loop);
        Device device = new Device(
                connection,
                this,
                resources,
                Objects.requireNonNull(writer),
                stores,
                new PublishGuard(connection, login, stores));
        LiveDelivery delivery = new LiveDelivery(device);
        Permissions checked = login.permissions();
        lifecycle = SessionLifecycle.connect(
                sessions, stores, new DeviceLink(device, delivery), request.session(device.guard()));
        suspendUntil(lifecycle.session().thenCompose(session -> {
            if (connection.isClosing()) {
                return Stages.done();
            }
            device.writer().accept(request.connAck(session.isPresent(), maxPayload));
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
            loop.log().error(connection.label() + reason.closeReason().text() + ": " + reason.problem());
            close(reason);
        }
    }

    void takenOver() {
        if (!connection.isClosing()) {
            loop.count(MqttCounters.Event.TAKEOVER);
            loop.log()
                    .warn(connection.label() + "Replaced by a client with the same client ID "
                            + Subjects.quote(String.valueOf(clientId)));
            connection.close(CloseReason.DUPLICATE_CLIENT_ID);
        }
    }

    @Override
    public void fail(ProtocolError error, @Nullable CloseReason reason) {
        switch (error) {
            case AUTHORIZATION_VIOLATION, AUTHENTICATION_TIMEOUT, STALE_CONNECTION ->
                loop.clients().debug(connection, error.text());
            default -> loop.log().error(connection.label() + error.text());
        }
        if (reason != null) {
            connection.close(reason);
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
        reader.close();
        if (lifecycle != null) {
            lifecycle.detach(packets == null ? Stages.done() : packets.close());
        }
        login.end();
    }

    @Override
    public boolean canDepart() {
        return dispatcher != null && isV5;
    }

    @Override
    public void announceDeparture() {
        close(new Disconnection(CloseReason.KICKED, ReasonCode.USE_ANOTHER_SERVER, "connect to another server"));
    }

    @Override
    public void settingsChanged() {
        login.settingsChanged();
    }

    @Override
    public void rightsChanged() {
        maxPayload = login.maxPayload(connection.settings().maxPayload());
        PacketDispatcher packets = dispatcher;
        if (packets != null && !connection.isClosing()) {
            packets.rightsChanged();
        }
    }

    int maxPayload() {
        return maxPayload;
    }

    /** Version 5 was told the limit of a whole packet. */
    long packetMax() {
        return (long) maxPayload + (isV5 ? 0 : Topics.LENGTH_MAX);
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
