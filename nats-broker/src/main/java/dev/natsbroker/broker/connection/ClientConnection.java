package dev.natsbroker.broker.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.AccountTraffic;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.link.Inbound;
import dev.natsbroker.broker.link.LinkHandler;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ConnectOptions;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.Moment;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a client: its {@link ClientProtocol} interprets what is received, and its {@link OutboundLink} sends.
 *
 * <p>Owned by its event loop, except where noted.
 */
public final class ClientConnection extends LinkHandler implements MessageSender, HeapBudget.Requester {
    private final Clients clients;
    private final @Nullable WebRequest web;
    private final ConnectionType type;
    private final ClientProtocol session;
    private final Inbound inbound;
    private final ClientLabel label;
    private final ClientHeap heap;
    private final HeapBudget.Share openRequests;
    private @Nullable RequestedStreams requestedStreams;
    private long stalls;

    /** A connection from {@code remoteAddress} on {@code loop}. */
    public ClientConnection(Clients clients, LoopContext loop, InetSocketAddress remoteAddress) {
        this(clients, loop, remoteAddress, null);
    }

    /** Creates a connection; {@code web} is the upgrade request of a WebSocket client, or null. */
    public ClientConnection(
            Clients clients, LoopContext loop, InetSocketAddress remoteAddress, @Nullable WebRequest web) {
        this(
                clients,
                loop,
                remoteAddress,
                web,
                web == null ? ConnectionType.STANDARD : ConnectionType.WEBSOCKET,
                connection -> new ClientSession(connection, clients, loop));
    }

    /** Creates a connection that speaks the given protocol. */
    public ClientConnection(
            Clients clients,
            LoopContext loop,
            InetSocketAddress remoteAddress,
            @Nullable WebRequest web,
            ConnectionType type,
            Function<ClientConnection, ClientProtocol> protocol) {
        super(loop, settingsOf(clients, web).link(), clients.nextId(), clients.clock());
        this.type = type;
        this.clients = clients;
        this.web = web;
        this.tls = web == null ? null : web.tls();
        this.label = new ClientLabel(remoteAddress, id, type, web);
        this.heap = new ClientHeap(this, clients.accounts(), clients.addresses());
        this.openRequests = clients.accounts().heap().newShare();
        this.session = protocol.apply(this);
        this.inbound = new Inbound(link, session.reader());
    }

    /** Registers the connection and sends INFO, unless the server is full. Called on the event loop. */
    public void open() {
        clients.debug(this, "Client connection created");
        session.greet(clients.tryOpen(this), true);
        heap.opened(tls != null);
        if (!isClosing()) {
            session.begin();
        }
        flush(); // flushed last, so that the timeouts are running when the client reads INFO
    }

    // ---- the PROXY protocol ----

    /** A PROXY header may still change the client's address. Called before the connection is opened. */
    public void awaitAddress() {
        label.awaitAddress();
    }

    /** The client's address is final: {@code source}, or the socket's remote address if that is null. */
    public void addressSettled(@Nullable InetSocketAddress source) {
        label.settleAddress(source);
    }

    /** A proxy has sent an invalid or incomplete header, or none. */
    public void proxyHeaderFailed(String problem, boolean hasBegun) {
        if (!isClosing()) {
            RefusalCause cause = hasBegun ? RefusalCause.HANDSHAKE_FAILED : RefusalCause.HANDSHAKE_ABANDONED;
            refused(Level.WARN, cause.of("Error reading PROXY protocol header: " + problem));
            close(CloseReason.PROTOCOL_VIOLATION);
        }
    }

    // ---- TLS ----

    @Override
    public boolean openBeforeTls(boolean withInfo) {
        clients.debug(this, "Client connection created");
        session.greet(clients.tryOpen(this), withInfo);
        heap.opened(true);
        return !isClosing();
    }

    @Override
    public void releaseInfo() {
        if (!isClosing()) {
            session.sendHeldInfo(false);
        }
    }

    @Override
    public void stayPlain() {
        if (!isClosing()) {
            session.begin();
            flush();
        }
    }

    @Override
    public void tlsEstablished(TlsInfo info) {
        if (isClosing()) {
            return;
        }
        tls = info;
        clients.debug(this, "TLS handshake complete");
        clients.debug(
                this, "TLS version " + info.version().replace("TLSv", "") + ", cipher suite " + info.cipherSuite());
        if (info.first()) {
            session.sendHeldInfo(true);
        }
        session.begin();
        flush();
    }

    @Override
    public void throttled() {
        fail(ProtocolError.CONNECTION_THROTTLED);
    }

    @Override
    public void tlsFailed(String problem, boolean probe) {
        abortHandshake("TLS handshake error: " + problem, probe);
    }

    // ---- reading ----

    @Override
    protected Inbound inbound() {
        return inbound;
    }

    /** Counts a stall of this client by slow receivers, if it is long enough to report. */
    public void countStall(long nanos) {
        if (nanos >= OutboundLink.LONG_STALL_NANOS) {
            stalls++;
            clients.countStall();
        }
    }

    @Override
    public boolean canPause() {
        return loop.isCurrent();
    }

    @Override
    public void pause(long nanos) {
        throttle.pause(nanos);
    }

    @Override
    public void pauseWhile(BooleanSupplier condition) {
        throttle.pauseWhile(condition);
    }

    @Override
    public void streamRequested() {
        if (requestedStreams == null) {
            requestedStreams = new RequestedStreams(throttle);
        }
        requestedStreams.add();
    }

    @Override
    public void streamAnswered() {
        loop.tryExecute(() -> {
            if (requestedStreams != null) {
                requestedStreams.answered();
            }
        });
    }

    /** Null if the client has never asked for a stream. */
    @Nullable
    RequestedStreams requestedStreams() {
        return requestedStreams;
    }

    // ---- errors ----

    /** Counts, logs and sends the error, and closes the connection if the error is fatal. */
    public void fail(ProtocolError error) {
        fail(error, error.closeReason());
    }

    /** The same with another close reason; null keeps the connection open. */
    public void fail(ProtocolError error, @Nullable CloseReason reason) {
        fail(error, reason, error.cause().of(error.text()));
    }

    /** The same with details that the client does not learn. */
    void fail(ProtocolError error, @Nullable CloseReason reason, Refusal refusal) {
        refused(levelOf(error), refusal);
        session.sendError(error.line());
        if (reason != null) {
            close(reason);
        }
    }

    /** Sends and counts an error that quotes what the client has sent, and keeps the connection open. */
    void reject(byte[] line, Level level, Refusal refusal) {
        session.sendError(line);
        refused(level, refusal);
    }

    /** Errors that an operator cannot act on are logged at debug level. */
    private static Level levelOf(ProtocolError error) {
        return switch (error) {
            case INVALID_SUBJECT, INVALID_PUBLISH_SUBJECT, AUTHENTICATION_TIMEOUT, STALE_CONNECTION -> Level.DEBUG;
            case CONNECTION_THROTTLED -> Level.DEBUG; // the limiter logs their number
            default -> Level.ERROR;
        };
    }

    /** How a missing permission is counted. The console tries what its user may not do, and shows the error. */
    RefusalCause denial(RefusalCause cause) {
        return isAtConsole() ? RefusalCause.CONSOLE_DENIED : cause;
    }

    @Override
    protected Refusal attribute(Refusal refusal) {
        boolean isOfAccount = isLoggedIn() && refusal.cause() != RefusalCause.INTERNAL_ERROR;
        String party = refusal.party().isEmpty() ? label.party() : refusal.party();
        return (isOfAccount ? refusal.in(account()) : refusal).by(party, id);
    }

    // ---- closing ----

    @Override
    protected void onClose(CloseReason reason) {
        clients.debug(this, "Client connection closed: " + reason.text());
        session.countPublished();
        clients.close(this, reason);
        session.end(reason);
        inbound.discard();
        heap.closed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        if (!(cause instanceof IOException)) {
            clients.memory().note(cause);
            if (cause instanceof DecoderException) {
                refused(RefusalCause.PROTOCOL_VIOLATION, "read error: " + cause.getMessage());
            } else {
                refused(RefusalCause.INTERNAL_ERROR, "Client connection failed: " + cause);
            }
        }
        abort(CloseReason.READ_ERROR);
    }

    // ---- external changes ----

    void settingsChanged() {
        link.limits(settings().link());
        session.settingsChanged();
        flush();
    }

    void announceInfo() {
        session.announceInfo();
    }

    // ---- identity and statistics ----

    @Override
    protected ServerLog log() {
        return clients.log();
    }

    /** Whether the client is authenticated, and so may send operations other than CONNECT. */
    public boolean isLoggedIn() {
        return session.login().isBound();
    }

    /** The client's permissions, or null if it is unrestricted. Any thread. */
    public @Nullable Permissions permissions() {
        return session.login().permissions();
    }

    /** Requests the client to reconnect to another server. Returns false if the client does not support that. Any thread. */
    public boolean requestDeparture() {
        if (!session.canDepart()) {
            return false;
        }
        loop.run(session::announceDeparture);
        return true;
    }

    /** See {@link ClientProtocol#withdrawFromConsumers}. */
    public boolean withdrawFromConsumers() {
        return session.withdrawFromConsumers();
    }

    /** What it holds of the heap. */
    public ClientHeap heap() {
        return heap;
    }

    @Override
    public HeapBudget.Share openRequests() {
        return openRequests;
    }

    @Override
    public String party() {
        return label.party();
    }

    ClientProtocol session() {
        return session;
    }

    /** The settings of the client's listener. */
    public ClientSettings settings() {
        return settingsOf(clients, web);
    }

    private static ClientSettings settingsOf(Clients clients, @Nullable WebRequest web) {
        if (web == null) {
            return clients.settings();
        }
        return web.console() ? clients.consoleSettings() : clients.webSocketSettings();
    }

    /** Whether the client has connected to the port of the console. Any thread. */
    public boolean isAtConsole() {
        return web != null && web.console();
    }

    /** How the client is connected. Any thread. */
    public ConnectionType type() {
        return type;
    }

    /** The CONNECT options, completed with those from the HTTP request. */
    public ConnectOptions complete(ConnectOptions options) {
        return web == null ? options : web.complete(options);
    }

    String ip() {
        return label.ip();
    }

    /** The client's address for INFO; null while it is not final. */
    @Nullable
    String settledIp() {
        return label.isAddressSettled() ? label.ip() : null;
    }

    /** Names the authenticated client in its log lines. */
    public void identify() {
        label.identify(session.options(), account(), session.login().userName());
    }

    @Override
    public SenderInfo describe() {
        return snapshot(false).origin();
    }

    @Override
    public String account() {
        return session.login().accountName();
    }

    @Override
    public long roundTripNanos() {
        return session.roundTripNanos();
    }

    /** The connection in message traces. Any thread. */
    public TracedConnection traced() {
        return new TracedConnection(
                ConnectionKind.CLIENT,
                id,
                Objects.requireNonNullElse(session.options().name(), ""),
                false);
    }

    @Override
    public String label() {
        return label.text();
    }

    /** The account under which monitoring shows it. Any thread. */
    public String accountName() {
        return session.login().accountName();
    }

    /** What it has published. Any thread. */
    public AccountTraffic.Count received() {
        return new AccountTraffic.Count(inMessages, inBytes);
    }

    /** What was delivered to it. Any thread. */
    public AccountTraffic.Count sent() {
        return new AccountTraffic.Count(link.messages(), link.messageBytes());
    }

    /** A snapshot for monitoring. Any thread. */
    public ClientSnapshot snapshot(boolean withSubscriptions) {
        Login login = session.login();
        ConnectOptions options = session.options();
        long idleNanos = clients.clock().nanoTime() - session.lastActivityNanos();
        return new ClientSnapshot(
                traffic(),
                clients.clock().now().minusNanos(idleNanos),
                session.roundTripNanos(),
                session.subscriptionCount(),
                options.name(),
                options.lang(),
                options.version(),
                tls,
                login.userName(),
                login.accountName(),
                login.proxy(),
                login.signed(),
                login.userLimits().expiresSeconds(),
                withSubscriptions
                        ? session.subscriptions().stream().map(this::snapshotOf).toList()
                        : List.of(),
                session.mqttClient());
    }

    private ClientSnapshot.SubscriptionSnapshot snapshotOf(Subscription subscription) {
        byte[] queue = subscription.queue();
        return new ClientSnapshot.SubscriptionSnapshot(
                account(),
                new String(subscription.subject(), UTF_8),
                queue == null ? null : new String(queue, UTF_8),
                new String(subscription.sid(), UTF_8),
                subscription.delivered(),
                subscription.deliveredMax(),
                id);
    }

    private ClientSnapshot.Traffic traffic() {
        return new ClientSnapshot.Traffic(
                id,
                type(),
                ip(),
                label.port(),
                start.dateAt(Moment.now(clients.clock())),
                link.pendingBytes(),
                inMessages,
                inBytes,
                link.messages(),
                link.messageBytes(),
                stalls,
                throttle.status());
    }
}
