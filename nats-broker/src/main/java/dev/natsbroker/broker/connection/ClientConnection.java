package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.link.Inbound;
import dev.natsbroker.broker.link.LinkHandler;
import dev.natsbroker.broker.link.Liveness;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.link.Throttle;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ConnectOptions;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.runtime.Moment;
import dev.natsbroker.broker.runtime.ServerLog;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a client: its {@link ClientSession} interprets what is received, and its {@link OutboundLink} sends.
 *
 * <p>Owned by its event loop; publishers on other threads call {@link #deliver}.
 */
public final class ClientConnection extends LinkHandler implements MessageSink, Liveness.Target {
    private final long id;
    private final Clients clients;
    private final @Nullable WebRequest web;
    private final ClientSession session;
    private final ClientReader reader;
    private final Inbound inbound;
    private final Throttle throttle;
    private final ClientLabel label;
    private final Moment start;
    private volatile @Nullable TlsInfo tls;
    private long inMessages;
    private long inBytes;
    private long stalls;

    /** A connection from {@code remoteAddress} on {@code loop}. */
    public ClientConnection(Clients clients, LoopContext loop, InetSocketAddress remoteAddress) {
        this(clients, loop, remoteAddress, null);
    }

    /** Creates a connection; {@code web} is the upgrade request of a WebSocket client, or null. */
    public ClientConnection(
            Clients clients, LoopContext loop, InetSocketAddress remoteAddress, @Nullable WebRequest web) {
        super(loop, settingsOf(clients, web).link());
        this.id = clients.nextId();
        this.clients = clients;
        this.web = web;
        this.tls = web == null ? null : web.tls();
        this.label = new ClientLabel(remoteAddress, id, web);
        this.throttle = new Throttle(this, clients.clock());
        this.start = Moment.now(clients.clock());
        this.session = new ClientSession(this, clients, loop);
        this.reader = new ClientReader(this, clients.decoderOf(loop));
        this.inbound = new Inbound(link, reader);
    }

    /** Registers the connection and sends INFO, unless the server is full. Called on the event loop. */
    public void open() {
        clients.debug(this, "Client connection created");
        session.greet(clients.tryOpen(this), true);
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

    /** A proxy has sent an invalid or incomplete header. */
    public void proxyHeaderFailed(String problem) {
        if (!isClosing()) {
            clients.log().warn(label() + "Error reading PROXY protocol header: " + problem);
            close(CloseReason.PROTOCOL_VIOLATION);
        }
    }

    // ---- TLS ----

    @Override
    public boolean openBeforeTls(boolean withInfo) {
        clients.debug(this, "Client connection created");
        session.greet(clients.tryOpen(this), withInfo);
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
        session.reject(ProtocolError.CONNECTION_THROTTLED.line());
        close(CloseReason.MAX_CONNECTIONS_EXCEEDED);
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

    /** The rate limits of the connection. */
    public Throttle throttle() {
        return throttle;
    }

    /** Counts a stall of this client by slow receivers, if it is long enough to report. */
    void countStall(long nanos) {
        if (nanos >= OutboundLink.LONG_STALL_NANOS) {
            stalls++;
            clients.countStall();
        }
    }

    /** Counts messages of this client, with {@code bytes} of headers and payload in total. */
    void countPublished(int messages, long bytes) {
        inMessages += messages;
        inBytes += bytes;
        loop.counters().received(messages, bytes);
    }

    // ---- writing ----

    @Override
    public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
        if (subscription.isClosed() || isClosing() || !session.mayReceive(message, subscription)) {
            return false;
        }
        Staging target = link.staging(batch);
        if (!link.hasSpace(target, batch)) {
            return false;
        }
        long number = subscription.countDelivery(batch == loop.batch());
        if (number < 0) {
            return false;
        }
        link.begin(target, batch);
        try {
            ClientMessages.append(target, message, subscription.sid(), session.receivesHeaders());
        } catch (OutOfMemoryError e) {
            link.outOfMemory();
            return false;
        }
        session.traceDelivery(message, subscription);
        if (message.hasReply()) {
            session.replyReceived(message);
        }
        if (number == subscription.deliveredMax()) {
            loop.run(() -> session.subscriptionDone(subscription));
        }
        return true;
    }

    @Override
    public boolean denies(Message message, Subscription subscription) {
        return !session.mayReceive(message, subscription);
    }

    @Override
    public TracedConnection traced() {
        String name = snapshot(false).origin().name();
        return new TracedConnection(ConnectionKind.CLIENT, id, name == null ? "" : name, false);
    }

    /** The output that the event loop has staged for the client. */
    Staging staged() {
        return link.staged();
    }

    // ---- liveness ----

    @Override
    public long pingIntervalNanos() {
        return settings().pingIntervalNanos();
    }

    @Override
    public int pingMax() {
        return clients.settings().pingMax();
    }

    @Override
    public void pingTimerFired() {
        clients.debug(this, "Client Ping Timer");
    }

    @Override
    public boolean wasThrottled() {
        return throttle.takeWasPaused();
    }

    @Override
    public void sendPing() {
        session.sendPing();
        flush();
    }

    @Override
    public void closeAsStale() {
        session.fail(ProtocolError.STALE_CONNECTION);
        flush();
    }

    // ---- closing ----

    @Override
    protected void onClose(CloseReason reason) {
        throttle.close();
        clients.debug(this, "Client connection closed: " + reason.text());
        session.countPublished();
        clients.close(this, reason);
        session.end();
        inbound.discard();
        reader.discard();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        if (!(cause instanceof IOException)) {
            clients.memory().note(cause);
            boolean malformed = cause instanceof DecoderException;
            clients.log()
                    .error(label()
                            + (malformed ? "read error: " + cause.getMessage() : "Client connection failed: " + cause));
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

    /** The connection ID. */
    public long id() {
        return id;
    }

    /** Whether the client is authenticated, and so may send operations other than CONNECT. */
    public boolean isLoggedIn() {
        return !session.connectRequired();
    }

    /** The client's permissions, or null if it is unrestricted. Any thread. */
    public @Nullable Permissions permissions() {
        return session.permissions();
    }

    /** Requests the client to reconnect to another server. Returns false if the client does not support that. Any thread. */
    public boolean requestDeparture() {
        if (!session.takesInfo()) {
            return false;
        }
        loop.run(session::announceDeparture);
        return true;
    }

    /** The session of this connection. */
    ClientSession session() {
        return session;
    }

    /** The settings of the client's listener. */
    ClientSettings settings() {
        return settingsOf(clients, web);
    }

    private static ClientSettings settingsOf(Clients clients, @Nullable WebRequest web) {
        return web == null ? clients.settings() : clients.webSocketSettings();
    }

    ConnectionType type() {
        return web == null ? ConnectionType.STANDARD : ConnectionType.WEBSOCKET;
    }

    /** The CONNECT options, completed with those from the HTTP request. */
    ConnectOptions complete(ConnectOptions options) {
        return web == null ? options : web.complete(options);
    }

    @Nullable
    TlsInfo tls() {
        return tls;
    }

    String ip() {
        return label.ip();
    }

    /** The client's address for INFO; null while it is not final. */
    @Nullable
    String settledIp() {
        return label.isAddressSettled() ? label.ip() : null;
    }

    /** Records that the client has authenticated, as the named user if it has a name. */
    void identify(ConnectOptions options, String account, @Nullable String userName) {
        label.identify(options, account, userName);
    }

    @Override
    public String label() {
        return label.text();
    }

    /** A snapshot for monitoring. Any thread. */
    public ClientSnapshot snapshot(boolean withSubscriptions) {
        return session.snapshot(
                new ClientSnapshot.Traffic(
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
                        throttle.status()),
                withSubscriptions);
    }
}
