package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.auth.LoginAttempt;
import dev.natsbroker.broker.auth.Password;
import dev.natsbroker.broker.link.Inbound;
import dev.natsbroker.broker.link.LinkHandler;
import dev.natsbroker.broker.link.LinkRole;
import dev.natsbroker.broker.link.Liveness;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ControlLines;
import dev.natsbroker.broker.protocol.DecoderState;
import dev.natsbroker.broker.protocol.PeerDecoder;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Moment;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.text.Hosts;
import dev.natsbroker.broker.text.UrlAuthority;
import dev.natsbroker.broker.transport.ExpectedServer;
import dev.natsbroker.broker.transport.TlsDialer;
import dev.natsbroker.broker.vitals.LinkLosses;
import dev.natsbroker.broker.websocket.FramePeer;
import dev.natsbroker.broker.websocket.WebSocketUpgrade;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A route, gateway or leaf node connection to another server: its {@link PeerSession} interprets what is received, and its
 * {@link OutboundLink} sends. Owned by its event loop.
 */
public final class PeerConnection extends LinkHandler implements Inbound.Reader, Liveness.Target, FramePeer {
    private static final int NAME_SHOWN_MAX = 128;
    private static final long FIRST_PING_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A server that sends this much between two PINGs probably has a backlog, in which its PONGs wait. */
    private static final long BUSY_BYTES = 256 << 10;

    private final String kind;
    private final PeerHost host;
    private final InterestBudget interestBudget;
    private PeerLimits limits;
    private final Inbound inbound;
    private final PeerDecoder decoder;
    private final DecoderState decoderState = new DecoderState();
    private final Liveness liveness;
    private final RoundTrips roundTrips = new RoundTrips();
    private final PeerSession session;
    private final PeerCompression compression;
    private final OversizedMessages oversized;
    private final InetSocketAddress address;
    private final LoginAttempt login = new LoginAttempt();
    private Timers.@Nullable Timer handshakeTimer;
    private LinkLosses.@Nullable Established established;
    private volatile String shownName = "";
    private volatile long lastReadNanos;
    private long readBytesSincePing;
    private long writtenBytesAtPing;
    private boolean isBacklogged;

    /**
     * Creates a connection.
     *
     * @param kind the connection type in log lines, for example {@code Router}
     * @param address the remote address
     * @param sessions creates the session of the connection, whose socket is not open yet
     */
    public PeerConnection(
            PeerHost host,
            String kind,
            PeerLimits limits,
            LoopContext loop,
            InetSocketAddress address,
            Function<PeerConnection, PeerSession> sessions) {
        super(loop, limits.link(), host.nextId(), host.clock());
        this.kind = kind;
        this.host = host;
        this.interestBudget = new InterestBudget(
                host.interestMemory()
                        .newShare(error -> loop.run(() -> fail(error, CloseReason.MAX_SUBSCRIPTIONS_EXCEEDED))),
                host.accounts().retired());
        this.limits = limits;
        this.address = address;
        this.inbound = new Inbound(link, this);
        this.decoder = host.decoderOf(loop);
        this.liveness = new Liveness(this, host.clock(), loop.timers());
        this.lastReadNanos = host.clock().nanoTime();
        this.oversized = new OversizedMessages(this);
        this.session = sessions.apply(this);
        this.compression = new PeerCompression(this, host, session::compressionOptions);
    }

    @Override
    public void openWebSocket(@Nullable TlsInfo ofSocket) {
        tls = ofSocket;
        open();
    }

    /** Starts the connection, with no TLS handshake pending. */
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
        restartHandshakeTimer(); // an inbound leaf node gets here both before and after TLS
        flush();
    }

    void restartHandshakeTimer() {
        loop.timers().cancel(handshakeTimer);
        handshakeTimer = loop.timers().after(limits.handshakeNanos(), this::handshakeTimeout);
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
    public void throttled() {
        fail(ProtocolError.CONNECTION_THROTTLED);
    }

    @Override
    public void tlsFailed(String problem, boolean probe) {
        abortHandshake("TLS " + kind.toLowerCase(Locale.ROOT) + " handshake error: " + problem, probe);
    }

    /** Starts the TLS handshake of an outbound connection; {@link PeerSession#secured} is called when it completes. */
    public void startTls(TlsDialer dialer, ExpectedServer server, int port) {
        dialer.connect(link.context().channel(), server, port, false, this);
    }

    /** Upgrades an outbound connection to a WebSocket at {@code uri}; the session reads the payload of its frames. */
    public void startWebSocket(URI uri) {
        WebSocketUpgrade.begin(link.context().channel(), PeerSocket.HANDLER, uri, this, why -> {
            closeFor(CloseReason.WRONG_PORT, why);
        });
    }

    @Override
    public boolean isLoggedIn() {
        return !session.connectRequired();
    }

    /** The compression, which the session negotiates. */
    public PeerCompression compression() {
        return compression;
    }

    /** The messages that are too large for this connection. */
    public OversizedMessages oversized() {
        return oversized;
    }

    /** Checks the password of a route or gateway in the turns of {@code account}, unless the connection closes first. Any thread. */
    CompletionStage<Boolean> checkPassword(Password wanted, String offered, String account) {
        return host.passwords().matches(wanted, offered, account, address.getHostString(), login);
    }

    private void handshakeTimeout() {
        if (!isClosing()) {
            session.handshakeTimedOut();
        }
    }

    /** Marks the handshake as complete. */
    public void established(LinkRole role, String serverId, String serverName) {
        LinkLosses.Kind linkKind = switch (role) {
            case ROUTE -> LinkLosses.Kind.ROUTE;
            case GATEWAY -> LinkLosses.Kind.GATEWAY;
            default -> LinkLosses.Kind.LEAFNODE;
        };
        if (!isClosing()) {
            link.leadToServer(role);
            established = host.statistics()
                    .losses()
                    .established(
                            linkKind,
                            shortened(serverId),
                            shortened(serverName),
                            host.clock().nanoTime());
        }
        loop.timers().cancel(handshakeTimer);
        liveness.pingSoon(FIRST_PING_NANOS, host.random());
    }

    // ---- reading ----

    @Override
    protected Inbound inbound() {
        return inbound;
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        lastReadNanos = host.clock().nanoTime();
        readBytesSincePing += ((ByteBuf) received).readableBytes();
        super.channelRead(channel, received);
    }

    @Override
    public int decode(byte[] bytes, int from, int to, boolean hasMore) {
        return decoder.decode(session, decoderState, bytes, from, to, hasMore);
    }

    /** The queue names of the message that is being decoded. */
    public QueueNames queues() {
        return decoder.queues();
    }

    @Override
    public boolean isWaiting() {
        return !session.isDecoding();
    }

    @Override
    public void stalled(long nanos) {
        // Pausing lets the socket buffer fill up, which applies backpressure to the publishers on the remote server.
    }

    @Override
    public void ended() {
        close(CloseReason.CLIENT_CLOSED);
    }

    // ---- liveness ----

    /** Stages a PING ahead of the timer. The caller flushes. */
    public void ping() {
        liveness.countPing();
        roundTrips.pinged();
        send(ControlLines.PING);
    }

    /** Completes when the other server has read all that was sent so far and its answers have arrived, or the connection has closed. Any thread. */
    public CompletableFuture<Void> roundTrip() {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        loop.tryExecute(() -> {
            if (established == null || isClosing()) {
                answered.complete(null);
            } else {
                roundTrips.awaitNext(answered);
                sendPing();
            }
        });
        return answered;
    }

    /** Handles a PONG from the remote server. */
    public void pong() {
        liveness.pong();
        compression.measured();
        roundTrips.ponged();
    }

    /** Applies the write deadline of a reload at once, and its PING interval after the next PING. */
    public void reloadLimits(PeerLimits changed) {
        limits = changed;
        link.limits(changed.link());
    }

    @Override
    public long pingIntervalNanos() {
        return limits.pingNanos();
    }

    @Override
    public int pingMax() {
        return limits.pingMax();
    }

    @Override
    public boolean wasThrottled() {
        return throttle.takeWasPaused() || inbound.awaitsLink();
    }

    @Override
    public boolean isBacklogged() {
        return isBacklogged;
    }

    @Override
    public void pingTimerFired() {
        boolean isDraining = link.isBlocked() && link.writtenBytes() != writtenBytesAtPing;
        isBacklogged = takeHasAwaitedLink() || isDraining || readBytesSincePing >= BUSY_BYTES;
        writtenBytesAtPing = link.writtenBytes();
        readBytesSincePing = 0;
        // The PINGs of the other server are unread too, and it would close the connection.
        if (throttle.isPaused() || inbound.awaitsLink()) {
            send(ControlLines.PONG);
            flush();
        }
    }

    @Override
    public void sendPing() {
        roundTrips.pinged();
        send(ControlLines.PING);
        flush();
    }

    @Override
    public void closeAsStale() {
        fail(ProtocolError.STALE_CONNECTION);
    }

    // ---- closing ----

    /** Sends the error and closes the connection. */
    public void fail(ProtocolError error) {
        CloseReason reason = error.closeReason();
        fail(
                error.text(),
                reason == null ? CloseReason.PROTOCOL_VIOLATION : reason,
                error.cause().of(error.text()));
    }

    /** Sends the error {@code text} and closes the connection. */
    public void fail(String text, CloseReason reason) {
        fail(text, reason, reason.cause().of(text));
    }

    /** The same with details that the other server does not learn. */
    public void fail(String text, CloseReason reason, Refusal refusal) {
        if (!isClosing()) {
            reject(text, refusal);
            close(reason);
        }
    }

    /** Sends an error. This is the only way to do so, so that each is counted. */
    public void reject(String text, Refusal refusal) {
        refused(Level.ERROR, refusal);
        send(ControlLines.error(text));
    }

    @Override
    protected Refusal attribute(Refusal refusal) {
        String name = shownName;
        return refusal.by(kind + ' ' + (name.isEmpty() ? "" : name + " at ") + Hosts.text(address));
    }

    @Override
    protected void onClose(CloseReason reason) {
        logInfo(kind + " connection closed: " + reason.text());
        loop.timers().cancel(handshakeTimer);
        login.abandon();
        liveness.stop();
        roundTrips.closed();
        inbound.discard();
        decoderState.clear();
        interestBudget.close();
        host.statistics().ended(this, reason);
        if (established != null) {
            established.ended(
                    isLoss(reason) ? reason.text() : null, host.clock().nanoTime());
        }
        session.ended(reason);
    }

    /** The other reasons are intended, or are counted as refusals. */
    private static boolean isLoss(CloseReason reason) {
        return switch (reason) {
            case CLIENT_CLOSED,
                    READ_ERROR,
                    WRITE_ERROR,
                    STALE_CONNECTION,
                    SLOW_CONSUMER_PENDING_BYTES,
                    SLOW_CONSUMER_WRITE_DEADLINE -> true;
            default -> false;
        };
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        caught(cause);
        if (!(cause instanceof IOException)) {
            RefusalCause blamed =
                    cause instanceof DecoderException ? RefusalCause.PROTOCOL_VIOLATION : RefusalCause.INTERNAL_ERROR;
            refused(blamed, kind + " connection failed: " + cause);
        }
        abort(CloseReason.READ_ERROR);
    }

    // ---- identity and statistics ----

    @Override
    protected ServerLog log() {
        return host.log();
    }

    /** The memory budget for the remote server's subscriptions. */
    public InterestBudget interestBudget() {
        return interestBudget;
    }

    /** The remote address. */
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public String label() {
        String name = shownName;
        return UrlAuthority.join(Hosts.text(address), address.getPort()) + " - "
                + kind.substring(0, 1).toLowerCase(Locale.ROOT) + "id:" + id + " - "
                + (name.isEmpty() ? "" : name + " - ");
    }

    /** Sets the other server's name for log lines. */
    public void named(String name) {
        shownName = name.isEmpty() ? "" : Subjects.quote(shortened(name));
    }

    private static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), NAME_SHOWN_MAX));
    }

    /** Writes a debug line about this connection. */
    public void debug(String text) {
        host.log().debug(label() + text);
    }

    /** The last measured round-trip time, 0 if there is none. Any thread. */
    public long rttNanos() {
        return liveness.rttNanos();
    }

    /** The messages and bytes received and sent. Any thread. */
    PeerTraffic traffic() {
        return new PeerTraffic(inMessages, inBytes, link.messages(), link.messageBytes());
    }

    /**
     * Returns the statistics for monitoring. Any thread.
     *
     * @param peer the other server's INFO
     * @param announced its interest in each account
     */
    public PeerFigures figures(PeerHandshake peer, List<RemoteInterest> announced, boolean withSubscriptions) {
        Moment now = Moment.now(host.clock());
        return new PeerFigures(
                id,
                peer.serverId(),
                peer.name(),
                Hosts.text(address.getAddress()),
                address.getPort(),
                start.dateAt(now),
                host.clock().now().minusNanos(Math.max(0, host.clock().nanoTime() - lastReadNanos)),
                liveness.rttNanos(),
                link.pendingBytes(),
                traffic(),
                announced.stream().mapToInt(RemoteInterest::size).sum(),
                withSubscriptions
                        ? announced.stream().flatMap(RemoteInterest::list).toList()
                        : List.of(),
                tls,
                compression.text(),
                throttle.status(),
                link.pausedSeconds());
    }

    /** Describes the connection for message traces; {@code peer} is the other server's INFO, if it has arrived. Any thread. */
    public TracedConnection traced(ConnectionKind shown, @Nullable PeerHandshake peer) {
        return new TracedConnection(shown, id(), peer == null ? "" : peer.name(), peer != null && peer.takesTraces());
    }
}
