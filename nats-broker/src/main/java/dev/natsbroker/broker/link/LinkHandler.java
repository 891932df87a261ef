package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.PausableSender;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Moment;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import org.jspecify.annotations.Nullable;

/**
 * What client and server connections share: the {@link OutboundLink}, the counters, the handling of a slow consumer, and closing exactly
 * once, for one reason. A base class, so that a connection needs no additional object. Owned by its event loop.
 */
public abstract class LinkHandler extends ChannelInboundHandlerAdapter implements LinkOwner, TlsCandidate {
    /** The event loop that owns the connection. */
    protected final LoopContext loop;

    /** The outbound link to the peer. */
    protected final OutboundLink link;

    protected final long id;
    protected final Throttle throttle;
    protected final Moment start;
    protected volatile @Nullable TlsInfo tls;
    protected long inMessages;
    protected long inBytes;

    private volatile @Nullable CloseReason closeReason;
    private volatile boolean speaksProtocol;

    /** A connection on {@code loop}. */
    @SuppressWarnings("this-escape") // the link and the throttle only keep the reference
    protected LinkHandler(LoopContext loop, LinkLimits limits, long id, BrokerClock clock) {
        this.loop = loop;
        this.link = new OutboundLink(loop, this, limits, clock);
        this.id = id;
        this.throttle = new Throttle(this, clock);
        this.start = Moment.now(clock);
    }

    /** The prefix of each log line about this connection. */
    public abstract String label();

    /** Adds whom a refusal of this connection concerns. Any thread. */
    protected abstract Refusal attribute(Refusal refusal);

    /** The server's log. */
    protected abstract ServerLog log();

    /** The inbound side of the connection. */
    protected abstract Inbound inbound();

    /** Releases the connection's state. Called once, before the socket closes. */
    protected abstract void onClose(CloseReason reason);

    /** The event loop that owns the connection. */
    public final LoopContext loop() {
        return loop;
    }

    /** The connection ID. */
    public final long id() {
        return id;
    }

    /** The negotiated TLS parameters; null without TLS. */
    public final @Nullable TlsInfo tls() {
        return tls;
    }

    /** Writes an info line about this connection. */
    @Override
    public final void logInfo(String text) {
        log().info(label() + text);
    }

    /** Writes a warning about this connection. Any thread. */
    @Override
    public final void logWarning(String text) {
        log().warn(label() + text);
    }

    @Override
    public final void caught(Throwable failure) {
        log().caught(failure);
    }

    /** Counts and logs what this connection is refused. Any thread. */
    public final void refused(Level level, Refusal refusal) {
        Refusal ofProbe = speaksProtocol || inMessages > 0 ? null : ofProbe(refusal);
        if (ofProbe == null) {
            log().refused(level, attribute(refusal).loggedAfter(label()));
        } else {
            log().refused(
                            level == Level.DEBUG ? level : Level.INFO,
                            attribute(ofProbe).loggedAfter(label()));
        }
    }

    /** How a refusal counts if a health check or a port scanner may have caused it; null if none can. */
    private static @Nullable Refusal ofProbe(Refusal refusal) {
        return switch (refusal.cause()) {
            case LOGIN_REJECTED, PROTOCOL_VIOLATION -> RefusalCause.HANDSHAKE_ABANDONED.of(refusal.text());
            case LOGIN_TIMEOUT, HANDSHAKE_ABANDONED -> refusal;
            default -> null;
        };
    }

    /** The peer is no health check or port scanner: it has begun the handshake of this port, or this server has dialed it. */
    public final void speaksProtocol() {
        speaksProtocol = true;
    }

    /** Notes the argument of a CONNECT or INFO. HTTP has a CONNECT too, but without JSON. */
    public final void greetedWith(byte[] bytes, int offset, int length) {
        if (length > 0 && bytes[offset] == '{') {
            speaksProtocol();
        }
    }

    /** Counts a refusal, and logs it as an error. Any thread. */
    public final void refused(RefusalCause cause, String text) {
        refused(Level.ERROR, cause.of(text));
    }

    /** Counts and logs the error for which the connection is closed. */
    public final void closeFor(CloseReason reason, String text) {
        if (!isClosing()) {
            refused(reason.cause(), text);
            close(reason);
        }
    }

    @Override
    public final RevocationWatcher revocations() {
        return loop.revocations();
    }

    @Override
    public final void handlerAdded(ChannelHandlerContext added) {
        link.attach(added);
    }

    // ---- reading ----

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        ByteBuf buffer = (ByteBuf) received;
        try {
            loop.crossLoop().receive();
            inbound().read(buffer);
        } finally {
            buffer.release();
        }
    }

    /** The rate limits of the connection. */
    public final Throttle throttle() {
        return throttle;
    }

    /** Counts messages of the peer, with {@code bytes} of headers and payload in total. */
    public final void countReceived(int messages, long bytes) {
        inMessages += messages;
        inBytes += bytes;
        loop.counters().received(messages, bytes);
    }

    /** Continues decoding after an asynchronous decision, such as authentication. */
    public final void resumeDecoding() {
        inbound().resume();
    }

    /** Runs a step that publishes the peer's messages after their read, so that a full link still pauses the peer. */
    public final void publishOutsideRead(Runnable step) {
        PausableSender previous = loop.batch().sendFor(inbound());
        try {
            step.run();
        } finally {
            loop.batch().sendFor(previous);
        }
    }

    /** Whether its input has waited for a full link at any time since the previous call, so that a sign of life may be unread. */
    public final boolean takeHasAwaitedLink() {
        return inbound().takeHasAwaitedLink();
    }

    /** Runs {@code step} once the loop has handled its sockets, unless the connection has closed. As in a read, a failure closes it. */
    public final void executeNext(Runnable step) {
        loop.executeNext(() -> {
            try {
                if (!isClosing()) {
                    step.run();
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                link.context().pipeline().fireExceptionCaught(e);
            }
        });
    }

    /** Continues decoding from a timer. As in a read, a failure closes this connection, and leaves the loop's other timers alone. */
    final void resumeDecodingAfter(@Nullable Runnable operation) {
        try {
            loop.crossLoop().receive();
            if (operation != null) {
                publishOutsideRead(operation);
            }
            resumeDecoding();
        } catch (RuntimeException | OutOfMemoryError e) {
            link.context().pipeline().fireExceptionCaught(e);
        }
    }

    @Override
    public final void userEventTriggered(ChannelHandlerContext channel, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inbound().end();
        }
        channel.fireUserEventTriggered(event);
    }

    // ---- writing ----

    /** The outbound side of the connection. */
    public final OutboundLink link() {
        return link;
    }

    /** Stages a control line for the peer. */
    public final void send(byte[] line) {
        link.staged().append(line);
    }

    /** Sends what this event loop has staged, for this connection and for all others. */
    @Override
    public final void flush() {
        loop.flush();
    }

    @Override
    public final void channelWritabilityChanged(ChannelHandlerContext channel) {
        if (channel.channel().isWritable()) {
            link.flushQueue();
        }
        channel.fireChannelWritabilityChanged();
    }

    @Override
    public final void slowConsumer(CloseReason reason, String detail) {
        if (!isClosing()) {
            refused(Level.INFO, reason.cause().of("Slow Consumer Detected: " + detail));
            abort(reason);
        }
    }

    // ---- closing ----

    /** Whether the connection is closing or closed; nothing more is decoded or delivered. Any thread. */
    public final boolean isClosing() {
        return closeReason != null;
    }

    /** Why the connection was closed; null while it is open. Any thread. */
    public final @Nullable CloseReason closeReason() {
        return closeReason;
    }

    /** Closes the connection after sending what is staged and pending. */
    public final void close(CloseReason reason) {
        if (beginClose(reason)) {
            link.closeAfterLast();
        }
    }

    /** Closes the connection from any thread. */
    public final void requestClose(CloseReason reason) {
        loop.run(() -> close(reason));
    }

    /** Closes the connection now, and drops what is staged and pending. */
    protected final void abort(CloseReason reason) {
        if (beginClose(reason)) {
            link.discard();
            link.context().close();
        }
    }

    /** Logs a failed TLS handshake and closes the connection; see {@link #tlsFailed} for {@code probe}. */
    protected final void abortHandshake(String logText, boolean probe) {
        if (!isClosing()) {
            RefusalCause cause = probe ? RefusalCause.HANDSHAKE_ABANDONED : RefusalCause.HANDSHAKE_FAILED;
            refused(probe ? Level.DEBUG : Level.ERROR, cause.of(logText));
        }
        if (beginClose(CloseReason.TLS_HANDSHAKE_ERROR)) {
            link.discard();
            // deferred, because TLS may be about to send the alert with the reason
            loop.execute(() -> link.context().close());
        }
    }

    @Override
    public final void channelInactive(ChannelHandlerContext channel) {
        beginClose(CloseReason.CLIENT_CLOSED);
        link.discard();
        channel.fireChannelInactive();
    }

    /** Returns false if the connection was already closing. */
    private boolean beginClose(CloseReason reason) {
        if (isClosing()) {
            return false;
        }
        closeReason = reason;
        throttle.close();
        onClose(reason);
        return true;
    }
}
