package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.TlsCandidate;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.runtime.Timers;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Precedes a connection's handler until it is decided whether the connection uses TLS. Decides from the setup and the client's first byte
 * whether INFO or the handshake comes first, inserts the TLS handler, enforces the handshake timeout, and then removes itself.
 *
 * <p>Owned by the connection's event loop.
 */
public final class TlsGate extends ChannelInboundHandlerAdapter {
    /** The first byte of a TLS handshake record. */
    private static final byte HANDSHAKE_RECORD = 0x16;

    private enum State {
        /** INFO is held back; the client's first bytes begin the handshake, and if none come in time INFO is sent. */
        WAITING_FOR_EAGER_CLIENT,
        /** The first byte decides between TLS and plain text. */
        WAITING_FOR_CHOICE,
        /** The client has to begin the handshake. */
        WAITING_FOR_HANDSHAKE,
        /** The client has begun the handshake, which waits in the {@link HandshakeQueue}. */
        QUEUED,
        /** The handshake is in progress. */
        HANDSHAKE,
        /** The decision is made, or the connection is closing. */
        DONE
    }

    private final TlsSetup setup;
    private final TlsCandidate client;
    private final Timers timers;
    private State state = State.DONE;
    private boolean handshakeFirst;
    private Timers.@Nullable Timer timer;
    private @Nullable ChannelHandlerContext context;
    private @Nullable SslHandler ssl;
    /** The input of a queued handshake. */
    private @Nullable ByteBuf hello;

    private TlsGate(TlsSetup setup, TlsCandidate client, Timers timers) {
        this.setup = setup;
        this.client = client;
        this.timers = timers;
    }

    /** Inserts a gate before the handlers of {@code client}, which must already be in the pipeline. */
    public static TlsGate before(Channel channel, TlsSetup setup, TlsCandidate client, Timers timers) {
        TlsGate gate = new TlsGate(setup, client, timers);
        SocketListener.keepReadBuffers(channel);
        channel.pipeline().addFirst("tls-gate", gate);
        return gate;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    /** Opens the connection. */
    public void open() {
        handshakeFirst = setup.isHandshakeFirst();
        if (client.openBeforeTls(!handshakeFirst)) {
            begin();
        }
        client.flush(); // flushed last, so that the timeouts are running when the client reads INFO
    }

    private void begin() {
        if (!handshakeFirst) {
            afterInfo();
        } else if (setup.fallbackNanos() > 0) {
            enter(State.WAITING_FOR_EAGER_CLIENT, setup.fallbackNanos());
        } else {
            expectHandshake();
        }
    }

    private void afterInfo() {
        if (setup.allowNonTls()) {
            enter(State.WAITING_FOR_CHOICE, setup.timeoutNanos());
        } else {
            expectHandshake();
        }
    }

    private void expectHandshake() {
        if (setup.limiter().admit(timers)) {
            enter(State.WAITING_FOR_HANDSHAKE, setup.timeoutNanos());
        } else {
            settle();
            client.throttled();
        }
    }

    private void enter(State next, long timeoutNanos) {
        timers.cancel(timer);
        state = next;
        timer = timers.after(timeoutNanos, this::timeOut);
    }

    private void settle() {
        timers.cancel(timer);
        timer = null;
        state = State.DONE;
    }

    private void timeOut() {
        switch (state) {
            case WAITING_FOR_EAGER_CLIENT -> {
                handshakeFirst = false;
                client.releaseInfo();
                afterInfo();
                client.flush();
            }
            case WAITING_FOR_CHOICE -> stayPlain();
            case WAITING_FOR_HANDSHAKE, QUEUED, HANDSHAKE -> fail("i/o timeout", true);
            case DONE -> {} // came too late
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        ByteBuf bytes = (ByteBuf) received;
        if (!bytes.isReadable()) {
            bytes.release();
            return;
        }
        boolean tls = bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD;
        switch (state) {
            case WAITING_FOR_CHOICE -> {
                if (tls) {
                    expectHandshake();
                } else {
                    stayPlain();
                }
            }
            case WAITING_FOR_EAGER_CLIENT -> expectHandshake();
            case WAITING_FOR_HANDSHAKE, QUEUED, HANDSHAKE, DONE -> {} // already decided
        }
        pass(bytes, tls, channel);
    }

    /** Passes the first bytes to the TLS handler or the plaintext handler. */
    private void pass(ByteBuf bytes, boolean tls, ChannelHandlerContext channel) {
        if (hello != null) {
            hello = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(channel.alloc(), hello, bytes);
            channel.channel().config().setAutoRead(false); // keeps the buffered input small
        } else if (state != State.WAITING_FOR_HANDSHAKE) {
            channel.fireChannelRead(bytes);
        } else if (tls) {
            state = State.QUEUED;
            hello = bytes;
            setup.queueOf(channel.executor()).add(() -> startHandshake(channel));
        } else {
            ReferenceCountUtil.release(bytes);
            client.answerPlainText();
            fail("tls: first record does not look like a TLS handshake", true);
        }
    }

    private void stayPlain() {
        settle();
        leave();
        client.stayPlain();
    }

    private void startHandshake(ChannelHandlerContext channel) {
        ByteBuf bytes = hello;
        if (state != State.QUEUED || bytes == null) {
            return; // the connection has failed meanwhile
        }
        state = State.HANDSHAKE;
        SslHandler handler = setup.newHandler(channel.alloc());
        ssl = handler;
        channel.pipeline().addFirst("tls", handler);
        channel.pipeline()
                .addFirst(
                        "tls-guard",
                        new RenegotiationGuard(
                                guarded -> client.tlsFailed("tls: renegotiation is not allowed", false)));
        hello = null;
        channel.channel().config().setAutoRead(true);
        channel.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext channel) {
        ReferenceCountUtil.release(hello);
        hello = null;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) {
        if (event instanceof SslHandshakeCompletionEvent completion) {
            Throwable failure = completion.cause();
            if (failure == null) {
                established(channel);
            } else {
                fail(text(failure), isDisconnect(failure));
            }
        } else if (event instanceof ChannelInputShutdownEvent && state != State.DONE) {
            fail("EOF", true);
        } else {
            channel.fireUserEventTriggered(event);
        }
    }

    private void established(ChannelHandlerContext channel) {
        if (state != State.HANDSHAKE || ssl == null) {
            return;
        }
        SSLSession session = ssl.engine().getSession();
        List<X509Certificate> peer = setup.verifiesClients() ? peerCertificates(session) : List.of();
        String problem = setup.established(peer);
        if (problem != null) {
            fail(problem, false);
            return;
        }
        settle();
        acknowledgeNow(channel.channel());
        TlsInfo info = new TlsInfo(
                session.getProtocol(),
                session.getCipherSuite(),
                peer,
                setup.verifiedChainOf(peer, Instant.ofEpochMilli(session.getCreationTime())),
                handshakeFirst);
        RevocationCheck revocation = setup.revocation();
        if (revocation == null) {
            channel.pipeline().replace(this, "tls-input", new TlsInput());
            client.tlsEstablished(info);
        } else {
            channel.pipeline()
                    .replace(
                            this,
                            "revocation-gate",
                            new RevocationGate(revocation, client, info, setup::forgetSessions));
        }
    }

    /**
     * The server does not answer the client's last message of a TLS 1.3 handshake, so Linux delays its ACK by 40 ms. A client that uses Nagle's
     * algorithm would hold back its CONNECT for that long.
     */
    private static void acknowledgeNow(Channel channel) {
        if (channel instanceof EpollSocketChannel socket && socket.isActive()) {
            socket.config().setTcpQuickAck(true);
        }
    }

    static List<X509Certificate> peerCertificates(SSLSession session) {
        List<X509Certificate> chain = new ArrayList<>();
        try {
            for (Certificate certificate : session.getPeerCertificates()) {
                chain.add((X509Certificate) certificate);
            }
        } catch (SSLPeerUnverifiedException e) {
            return List.of(); // the client sent none
        }
        return chain;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        client.caught(cause);
        fail(text(cause), ssl == null || isDisconnect(cause));
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) {
        fail("EOF", true);
        channel.fireChannelInactive();
    }

    /** A client that objects to the server sends an alert; a probe only goes away. */
    static boolean isDisconnect(Throwable failure) {
        Throwable cause = failure instanceof SSLException ? failure.getCause() : failure;
        return cause instanceof IOException && !(cause instanceof SSLException);
    }

    static String text(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof DecoderException && cause.getCause() instanceof IOException inner) {
            cause = inner;
        }
        // BoringSSL has only a general text for a certificate that the trust manager has rejected.
        String message = cause.getCause() instanceof CertificateException rejection
                        && String.valueOf(cause.getMessage()).startsWith("General OpenSslEngine problem")
                ? rejection.getMessage()
                : cause.getMessage();
        return message == null ? cause.toString() : message;
    }

    /** @param probe whether this looks like a port scan or a health check rather than a client */
    private void fail(String problem, boolean probe) {
        if (state != State.DONE) {
            settle();
            client.tlsFailed(problem, probe);
        }
    }

    private void leave() {
        ChannelHandlerContext added = context;
        if (added != null) {
            added.pipeline().remove(this);
        }
    }
}
