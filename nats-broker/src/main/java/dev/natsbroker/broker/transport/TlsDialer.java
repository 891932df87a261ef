package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.TlsCandidate;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.runtime.BrokerClock;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.Future;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The TLS of this server's outbound connections. Immutable. */
public final class TlsDialer {
    /** One for each connection: a resumed session would have the certificates of its first handshake, which either side may have renewed. */
    private final Supplier<SslContext> contexts;

    private final SslContext context;
    private final TlsOptions options;
    private final PeerCheck check;
    private final @Nullable NativePeerTls nativePeers;

    /**
     * Loads the configured certificates and keys; a client certificate is presented if there is one.
     *
     * @throws TlsSetupException if something is missing, unreadable or invalid
     */
    public TlsDialer(TlsOptions options, BrokerClock clock) {
        this(options, clock, null);
    }

    TlsDialer(TlsOptions options, BrokerClock clock, @Nullable NativePeerTls nativePeers) {
        this.nativePeers = nativePeers;
        this.options = options;
        this.check = new PeerCheck(options, clock);
        this.contexts = TlsContexts.clients(options, TlsCredentials.loadOptional(options), SslProvider.JDK);
        this.context = contexts.get(); // so that invalid options fail now
    }

    /**
     * Starts the handshake; {@code peer} must already be in the pipeline, and is notified of the result.
     *
     * @param isFirst whether the handshake precedes any protocol line
     */
    public void connect(Channel channel, ExpectedServer server, int port, boolean isFirst, TlsCandidate peer) {
        SocketListener.keepReadBuffers(channel);
        SslHandler handler = newHandler(channel.alloc(), server.host(), port);
        server.applyTo(handler.engine(), verifies());
        handler.setHandshakeTimeoutMillis(options.timeout().toMillis());
        channel.pipeline().addFirst("tls-input", new TlsInput()).addFirst("tls", handler);
        handler.handshakeFuture().addListener((Future<Channel> handshake) -> {
            Throwable failure = handshake.cause();
            if (failure == null) {
                established(handler.engine().getSession(), server, isFirst, peer);
            } else {
                // The trust manager names only the last thing that it has tried.
                peer.tlsFailed(TlsGate.text(failure) + (server.hasAlternative() ? "; dialed as " + server : ""), false);
            }
        });
    }

    private SslHandler newHandler(ByteBufAllocator allocator, String host, int port) {
        SslHandler handler = nativePeers == null ? null : nativePeers.connecting(allocator, host, port);
        return handler != null ? handler : new SslHandler(contexts.get().newEngine(allocator, host, port));
    }

    /** An HTTP client with the same certificates, versions and cipher suites. */
    public HttpFetcher httpFetcher() {
        return new HttpFetcher(httpTls());
    }

    HttpTls httpTls() {
        SSLEngine model = context.newEngine(ByteBufAllocator.DEFAULT);
        return new HttpTls(
                ((JdkSslContext) context).context(),
                new SSLParameters(model.getEnabledCipherSuites(), model.getEnabledProtocols()),
                verifies());
    }

    /** Whether the server's certificate is checked. */
    private boolean verifies() {
        return !options.insecure();
    }

    private void established(SSLSession session, ExpectedServer server, boolean isFirst, TlsCandidate peer) {
        List<X509Certificate> certificates = TlsGate.peerCertificates(session);
        String otherHost = verifies() ? server.problemOf(session) : null;
        String problem = otherHost != null ? otherHost : check.problemOf(certificates);
        if (problem == null) {
            peer.tlsEstablished(new TlsInfo(
                    session.getProtocol(),
                    session.getCipherSuite(),
                    certificates,
                    () -> certificates.stream().limit(1).toList(),
                    isFirst));
        } else {
            peer.tlsFailed(problem, false);
        }
    }
}
