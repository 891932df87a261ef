package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.link.Inbound;
import dev.natsbroker.broker.link.LinkOwner;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.RevocationWatcher;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.link.TlsCandidate;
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
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * One client at its socket: what comes in goes to its {@link ClientSession}, which decides what the bytes mean; what goes out leaves by its
 * {@link OutboundLink}.
 *
 * <p>Owned by its event loop; publishers of other threads call {@link #deliver}.
 */
public final class ClientConnection extends ChannelInboundHandlerAdapter
        implements MessageSink, LinkOwner, TlsCandidate {
    private final long id;
    private final Clients clients;
    private final @Nullable WebRequest web;
    private final LoopContext loop;
    private final OutboundLink link;
    private final ClientSession session;
    private final ClientReader reader;
    private final Inbound inbound;
    private final ClientLabel label;
    private final Moment start;
    private volatile @Nullable TlsInfo tls;
    private volatile @Nullable CloseReason closeReason;
    private long inMessages;
    private long inBytes;
    private long stalls;

    /** A connection from {@code remoteAddress} on {@code loop}. */
    public ClientConnection(Clients clients, LoopContext loop, InetSocketAddress remoteAddress) {
        this(clients, loop, remoteAddress, null);
    }

    /** The same for a client that came by WebSocket with the request {@code web}, unless that is null. */
    public ClientConnection(
            Clients clients, LoopContext loop, InetSocketAddress remoteAddress, @Nullable WebRequest web) {
        this.id = clients.nextId();
        this.clients = clients;
        this.web = web;
        this.tls = web == null ? null : web.tls();
        this.loop = loop;
        this.label = new ClientLabel(remoteAddress, id, web);
        this.start = Moment.now(clients.clock());
        this.link = new OutboundLink(loop, this, settings().link());
        this.session = new ClientSession(this, clients, loop);
        this.reader = new ClientReader(this, clients.decoderOf(loop));
        this.inbound = new Inbound(link, reader);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        link.attach(added);
    }

    /** Registers the connection and greets the client, unless the server is full. Called on the event loop. */
    public void open() {
        clients.debug(this, "Client connection created");
        session.greet(clients.tryOpen(this), true);
        if (!isClosing()) {
            session.begin();
        }
        flush(); // last: a client that has read INFO finds the time-outs running
    }

    // ---- until it is settled where the client is ----

    /** A proxy may still say where the client is. Called before the connection is opened. */
    public void awaitAddress() {
        label.awaitAddress();
    }

    /** It is settled where the client is: at {@code source}, or at the socket's other end if that is null. */
    public void addressSettled(@Nullable InetSocketAddress source) {
        label.settleAddress(source);
    }

    /** A proxy has sent a header that is wrong or incomplete. */
    public void proxyHeaderFailed(String problem) {
        if (!isClosing()) {
            clients.log().warn(label() + "Error reading PROXY protocol header: " + problem);
            close(CloseReason.PROTOCOL_VIOLATION);
        }
    }

    // ---- until it is settled whether the connection is encrypted ----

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
    public RevocationWatcher revocations() {
        return loop.revocations();
    }

    @Override
    public void throttled() {
        session.refuse(ProtocolError.CONNECTION_THROTTLED.line());
        close(CloseReason.MAX_CONNECTIONS_EXCEEDED);
    }

    @Override
    public void tlsFailed(String problem, boolean probe) {
        if (!isClosing()) {
            clients.log()
                    .write(
                            probe ? ServerLog.Level.DEBUG : ServerLog.Level.ERROR,
                            label() + "TLS handshake error: " + problem);
        }
        if (end(CloseReason.TLS_HANDSHAKE_ERROR)) {
            link.discard();
            // later, because TLS may be about to send the alert that tells the client why
            loop.execute(() -> link.context().close());
        }
    }

    // ---- bytes in ----

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        ByteBuf buffer = (ByteBuf) received;
        try {
            loop.crossLoop().receive();
            inbound.read(buffer);
        } finally {
            buffer.release();
        }
    }

    /** Goes on decoding after a decision. */
    void resumeDecoding() {
        inbound.resume();
    }

    /** Counts a pause of this client for the sake of its receivers, if it is one that operators should know of. */
    void countStall(long nanos) {
        if (nanos >= OutboundLink.LONG_STALL_NANOS) {
            stalls++;
            clients.countStall();
        }
    }

    /** Counts messages of this client, with {@code bytes} of headers and payload in all. */
    void countPublished(int messages, long bytes) {
        inMessages += messages;
        inBytes += bytes;
        loop.counters().received(messages, bytes);
    }

    // ---- bytes out ----

    @Override
    public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
        if (subscription.isClosed() || closeReason != null || !session.mayReceive(message, subscription)) {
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

    /** Adds a control line to what goes to the client. */
    void send(byte[] line) {
        link.staged().append(line);
    }

    /** What the loop has for the client. */
    Staging staged() {
        return link.staged();
    }

    /** Sends off what this loop has staged for anybody. */
    @Override
    public void flush() {
        loop.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext channel) {
        if (channel.channel().isWritable()) {
            link.flushQueue();
        }
        channel.fireChannelWritabilityChanged();
    }

    @Override
    public void tooMuchPending(String why) {
        cutOff(why, CloseReason.SLOW_CONSUMER_PENDING_BYTES);
    }

    @Override
    public void writeDeadlineExceeded(String why) {
        cutOff(why, CloseReason.SLOW_CONSUMER_WRITE_DEADLINE);
    }

    private void cutOff(String why, CloseReason reason) {
        if (!isClosing()) {
            clients.log().info(label() + "Slow Consumer Detected: " + why);
            closeAtOnce(reason);
        }
    }

    // ---- the end ----

    /** Whether the end was decided; nothing more is decoded or delivered. */
    boolean isClosing() {
        return closeReason != null;
    }

    /** Why the connection ends; null while it goes on. */
    public @Nullable CloseReason closeReason() {
        return closeReason;
    }

    /** Ends the connection after what is staged for the client was sent. */
    void close(CloseReason reason) {
        if (end(reason)) {
            link.closeAfterLast();
        }
    }

    /** Ends the connection now; what waits for the client is dropped. */
    private void closeAtOnce(CloseReason reason) {
        if (end(reason)) {
            link.discard();
            link.context().close();
        }
    }

    /** Asks for the end from any thread. */
    public void requestClose(CloseReason reason) {
        loop.run(() -> close(reason));
    }

    private boolean end(CloseReason reason) {
        if (closeReason != null) {
            return false;
        }
        closeReason = reason;
        clients.debug(this, "Client connection closed: " + reason.text());
        session.countPublished();
        clients.close(this, reason);
        session.end();
        inbound.discard();
        reader.discard();
        return true;
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) {
        end(CloseReason.CLIENT_CLOSED);
        link.discard();
        channel.fireChannelInactive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inbound.end();
        }
        channel.fireUserEventTriggered(event);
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
        closeAtOnce(CloseReason.READ_ERROR);
    }

    // ---- changes from outside ----

    void settingsChanged() {
        link.limits(settings().link());
        session.settingsChanged();
        flush();
    }

    void announceInfo() {
        session.announceInfo();
    }

    // ---- who it is ----

    LoopContext loop() {
        return loop;
    }

    /** The connection's number. */
    public long id() {
        return id;
    }

    /** Whether the client may do more than CONNECT. */
    public boolean isLoggedIn() {
        return !session.connectRequired();
    }

    /** What the client may do, or null without restrictions; may be asked from any thread. */
    public @Nullable Permissions permissions() {
        return session.permissions();
    }

    /** Asks the client to look for another server. Returns false if it would not understand that. Any thread may call it. */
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

    /** What applies to clients that come the same way. */
    ClientSettings settings() {
        return web == null ? clients.settings() : clients.webSocketSettings();
    }

    ConnectionType type() {
        return web == null ? ConnectionType.STANDARD : ConnectionType.WEBSOCKET;
    }

    /** What the client said in CONNECT, with what its HTTP request adds to it. */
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

    /** The client's address for INFO; null while it is not settled. */
    @Nullable
    String settledIp() {
        return label.isAddressSettled() ? label.ip() : null;
    }

    /** The client logged in, as the user of that name if it has one. */
    void identify(ConnectOptions options, String account, @Nullable String userName) {
        label.identify(options, account, userName);
    }

    /** What stands before each log line about this connection. */
    String label() {
        return label.text();
    }

    /** What monitoring shows; may be asked from any thread. */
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
                        stalls),
                withSubscriptions);
    }
}
