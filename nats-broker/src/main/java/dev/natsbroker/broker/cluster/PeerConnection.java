package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.Inbound;
import dev.natsbroker.broker.link.LinkOwner;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.RevocationWatcher;
import dev.natsbroker.broker.link.TlsCandidate;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ControlLines;
import dev.natsbroker.broker.protocol.DecoderState;
import dev.natsbroker.broker.protocol.PeerDecoder;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.runtime.Moment;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.transport.TlsDialer;
import dev.natsbroker.broker.websocket.FramePeer;
import dev.natsbroker.broker.websocket.WebSocketUpgrade;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Another server at its socket: what comes in goes to its {@link PeerSession}, which decides what the bytes mean; what goes out leaves by its
 * {@link OutboundLink}. The same for routes, gateways and leaf nodes.
 *
 * <p>Owned by its event loop.
 */
public final class PeerConnection extends ChannelInboundHandlerAdapter
        implements LinkOwner, Inbound.Reader, TlsCandidate, FramePeer {
    private static final int NAME_SHOWN_MAX = 128;

    private final long id;
    private final String kind;
    private final PeerHost host;
    private final InterestBudget interestBudget;
    private final PeerLimits limits;
    private final LoopContext loop;
    private final OutboundLink link;
    private final Inbound inbound;
    private final PeerDecoder decoder;
    private final DecoderState decoderState = new DecoderState();
    private final PeerLiveness liveness;
    private final PeerSession session;
    private final Moment start;
    private final InetSocketAddress address;
    private Timers.@Nullable Timer handshakeTimer;
    private volatile @Nullable CloseReason closeReason;
    private volatile @Nullable TlsInfo tls;
    private volatile String shownName = "";
    private volatile long lastReadNanos;
    private long inMessages;
    private long inBytes;

    /** Makes the session of a connection. */
    @FunctionalInterface
    public interface SessionMaker {
        /** The session of {@code connection}, whose socket is not open yet. */
        PeerSession make(PeerConnection connection);
    }

    /**
     * A connection.
     *
     * @param kind what the log calls it, for example {@code Router}
     * @param address the other end
     */
    public PeerConnection(
            PeerHost host,
            String kind,
            PeerLimits limits,
            LoopContext loop,
            InetSocketAddress address,
            SessionMaker sessions) {
        this.id = host.nextId();
        this.kind = kind;
        this.host = host;
        this.interestBudget = new InterestBudget(host.interestMemory()
                .newShare(error -> loop.run(() -> fail(error, CloseReason.MAX_SUBSCRIPTIONS_EXCEEDED))));
        this.limits = limits;
        this.loop = loop;
        this.address = address;
        this.link = new OutboundLink(loop, this, limits.link());
        this.inbound = new Inbound(link, this);
        this.decoder = host.decoderOf(loop);
        this.liveness = new PeerLiveness(this, limits, host.clock(), loop.timers());
        this.start = Moment.now(host.clock());
        this.lastReadNanos = host.clock().nanoTime();
        this.session = sessions.make(this);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        link.attach(added);
    }

    @Override
    public void openWebSocket(@Nullable TlsInfo ofSocket) {
        tls = ofSocket;
        open();
    }

    /** Begins, with no TLS handshake to wait for. */
    public void open() {
        openBeforeTls(true);
        stayPlain();
    }

    @Override
    public boolean openBeforeTls(boolean withInfo) {
        debug(kind + " connection created");
        host.statistics().opened(this);
        if (withInfo) {
            session.opened();
        }
        return true;
    }

    @Override
    public void releaseInfo() {
        session.opened();
    }

    @Override
    public void stayPlain() {
        loop.timers().cancel(handshakeTimer); // a leaf node that connects comes here before TLS and after it
        handshakeTimer = loop.timers().after(limits.handshakeNanos(), this::handshakeTimeout);
        flush();
    }

    @Override
    public void tlsEstablished(TlsInfo info) {
        if (!isClosing()) {
            tls = info;
            debug("TLS version " + info.version().replace("TLSv", "") + ", cipher suite " + info.cipherSuite());
            if (info.first()) {
                session.opened();
            } else {
                session.secured();
            }
            stayPlain();
        }
    }

    @Override
    public String kindName() {
        return kind;
    }

    @Override
    public RevocationWatcher revocations() {
        return loop.revocations();
    }

    @Override
    public void throttled() {
        fail(ProtocolError.CONNECTION_THROTTLED);
    }

    @Override
    public void tlsFailed(String problem, boolean probe) {
        if (!isClosing()) {
            host.log()
                    .write(
                            probe ? ServerLog.Level.DEBUG : ServerLog.Level.ERROR,
                            label() + "TLS " + kind.toLowerCase(Locale.ROOT) + " handshake error: " + problem);
        }
        if (end(CloseReason.TLS_HANDSHAKE_ERROR)) {
            link.discard();
            // later, because TLS may be about to send the alert that tells the other server why
            loop.execute(() -> link.context().close());
        }
    }

    /**
     * Begins a TLS handshake with the server that this one has connected to; {@link PeerSession#secured} follows.
     *
     * @param name the name or address that the other server's certificate has to hold
     */
    public void startTls(TlsDialer dialer, String name, int port) {
        dialer.connect(link.context().channel(), name, port, false, this);
    }

    /** Asks the server that this one has connected to for a WebSocket at {@code uri}; what it says then comes as if there were none. */
    public void startWebSocket(URI uri) {
        WebSocketUpgrade.begin(link.context().channel(), PeerSocket.HANDLER, uri, this, why -> {
            host.log().error(label() + why);
            close(CloseReason.WRONG_PORT);
        });
    }

    @Override
    public @Nullable CloseReason closeReason() {
        return closeReason;
    }

    @Override
    public boolean isLoggedIn() {
        return !session.connectRequired();
    }

    /** What the TLS handshake agreed on; null without TLS. */
    public @Nullable TlsInfo tls() {
        return tls;
    }

    private void handshakeTimeout() {
        if (!isClosing()) {
            session.handshakeTimedOut();
        }
    }

    /** The servers know each other now. */
    public void established() {
        loop.timers().cancel(handshakeTimer);
        liveness.start(host.random());
    }

    // ---- bytes in ----

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        ByteBuf buffer = (ByteBuf) received;
        lastReadNanos = host.clock().nanoTime();
        try {
            loop.crossLoop().receive();
            inbound.read(buffer);
        } finally {
            buffer.release();
        }
    }

    @Override
    public int decode(byte[] bytes, int length, boolean hasMore) {
        return decoder.decode(session, decoderState, bytes, 0, length, hasMore);
    }

    @Override
    public boolean isWaiting() {
        return !session.isDecoding();
    }

    @Override
    public void stalled(long nanos) {
        // A pause lets the socket fill up, so that those who publish on the other server are slowed down there.
    }

    @Override
    public void ended() {
        close(CloseReason.CLIENT_CLOSED);
    }

    /** Goes on decoding after a decision. */
    public void resumeDecoding() {
        inbound.resume();
    }

    /** Counts a message from the other server with {@code bytes} of headers and payload. */
    public void countReceived(int bytes) {
        inMessages++;
        inBytes += bytes;
        loop.counters().received(1, bytes);
    }

    /** The other server has answered a PING. */
    public void pong() {
        liveness.pong();
    }

    /** Asks the other server for a sign of life now. */
    public void ping() {
        liveness.ping();
    }

    // ---- bytes out ----

    /** The way out. */
    public OutboundLink link() {
        return link;
    }

    /** Adds a control line to what goes to the other server. */
    public void send(byte[] line) {
        link.staged().append(line);
    }

    /** {@inheritDoc} The same goes for what this loop has staged for others. */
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
            host.log().info(label() + "Slow Consumer Detected: " + why);
            closeAtOnce(reason);
        }
    }

    // ---- the end ----

    /** Whether the end was decided; nothing more is decoded or sent. */
    @Override
    public boolean isClosing() {
        return closeReason != null;
    }

    /** Sends the error, and ends the connection. */
    public void fail(ProtocolError error) {
        CloseReason reason = error.closeReason();
        fail(error.text(), reason == null ? CloseReason.PROTOCOL_VIOLATION : reason);
    }

    /** Sends the error {@code text}, and ends the connection. */
    public void fail(String text, CloseReason reason) {
        if (!isClosing()) {
            host.log().error(label() + text);
            send(ControlLines.error(text));
            close(reason);
        }
    }

    /** Ends the connection because the other server says what makes no sense; only the log tells of it. */
    void endMalformed(String problem) {
        host.log().error(label() + problem);
        close(CloseReason.PROTOCOL_VIOLATION);
    }

    /** Ends the connection after what is staged was sent. */
    public void close(CloseReason reason) {
        if (end(reason)) {
            link.closeAfterLast();
        }
    }

    /** Asks for the end from any thread. */
    public void requestClose(CloseReason reason) {
        loop.run(() -> close(reason));
    }

    private void closeAtOnce(CloseReason reason) {
        if (end(reason)) {
            link.discard();
            link.context().close();
        }
    }

    private boolean end(CloseReason reason) {
        if (closeReason != null) {
            return false;
        }
        closeReason = reason;
        host.log().info(label() + kind + " connection closed: " + reason.text());
        loop.timers().cancel(handshakeTimer);
        liveness.stop();
        inbound.discard();
        decoderState.clear();
        interestBudget.close();
        host.statistics().ended(this, reason);
        session.ended(reason);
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
            host.log().error(label() + kind + " connection failed: " + cause);
        }
        closeAtOnce(CloseReason.READ_ERROR);
    }

    // ---- who it is ----

    /** The memory for the other server's subscriptions. */
    public InterestBudget interestBudget() {
        return interestBudget;
    }

    /** The loop that owns the connection. */
    public LoopContext loop() {
        return loop;
    }

    /** The connection's number. */
    public long id() {
        return id;
    }

    /** The other end. */
    public InetSocketAddress address() {
        return address;
    }

    /** What stands before each log line about this connection. */
    public String label() {
        return address.getHostString() + ":" + address.getPort() + " - "
                + kind.substring(0, 1).toLowerCase(Locale.ROOT) + "id:" + id + " - " + shownName;
    }

    /** The other server has said its name: the log shows it from now on. */
    public void named(String name) {
        String shortened = name.substring(0, Math.min(name.length(), NAME_SHOWN_MAX));
        shownName = name.isEmpty() ? "" : Subjects.quote(shortened) + " - ";
    }

    /** Logs a detail for debugging. */
    public void debug(String text) {
        host.log().debug(label() + text);
    }

    /** The last measured round trip, 0 if there is none. Any thread. */
    public long rttNanos() {
        return liveness.rttNanos();
    }

    /** What came and went so far. Any thread. */
    PeerTraffic traffic() {
        return new PeerTraffic(inMessages, inBytes, link.messages(), link.messageBytes());
    }

    /**
     * What monitoring shows. Any thread.
     *
     * @param peer what the other server has said of itself
     * @param subscriptionCount how many subscriptions it has told of
     * @param subscriptions these, if they are wanted
     */
    public PeerFigures figures(PeerHandshake peer, int subscriptionCount, List<PeerSubscription> subscriptions) {
        Moment now = Moment.now(host.clock());
        return new PeerFigures(
                id,
                peer.serverId(),
                peer.serverName(),
                address.getAddress().getHostAddress(),
                address.getPort(),
                start.dateAt(now),
                host.clock().now().minusNanos(Math.max(0, host.clock().nanoTime() - lastReadNanos)),
                liveness.rttNanos(),
                link.pendingBytes(),
                traffic(),
                subscriptionCount,
                subscriptions,
                tls);
    }

    /** How traces show the connection; {@code peer} is what the other server has said of itself, if it has. Any thread. */
    public TracedConnection traced(ConnectionKind shown, @Nullable PeerHandshake peer) {
        return new TracedConnection(
                shown, id(), peer == null ? "" : peer.serverName(), peer != null && peer.takesTraces());
    }
}
