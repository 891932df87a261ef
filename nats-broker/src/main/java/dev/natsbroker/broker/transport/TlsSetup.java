package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.HandshakeFirst;
import dev.natsbroker.broker.config.OcspPeerOptions;
import dev.natsbroker.broker.config.TlsKeyMaterial;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateExecutor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import reactor.netty.ChannelPipelineConfigurer;

/**
 * The TLS of a listener, ready for use: certificates and keys are loaded and checked. The listener holds one and gets a new one when the
 * configuration is reloaded; connections keep the setup that they started with. Thread-safe.
 */
public final class TlsSetup {
    /** How long a connection waits for buffer space to send close_notify before it is closed without it. */
    private static final long LAST_ALERT_MILLIS = 1000;

    private final TlsProvider provider;
    private final @Nullable NativePeerTls nativePeers;
    private final Supplier<SslContext> context;
    private final @Nullable KeyExchangeGroups groups;
    private final TlsOptions options;
    private final boolean allowNonTls;
    private final PeerCheck check;
    private final HandshakeLimiter limiter;
    private final @Nullable PeerChains chains;
    private final @Nullable RevocationCheck revocation;
    private final Executor handshakes;
    private final Duration timeout;
    private final Map<EventExecutor, HandshakeQueue> queues = new ConcurrentHashMap<>();

    /**
     * Loads the configured certificates and keys.
     *
     * @param allowNonTls whether plaintext clients are accepted
     * @throws TlsSetupException if something is missing, unreadable or invalid
     */
    public TlsSetup(TlsOptions options, boolean allowNonTls, BrokerClock clock, ServerLog log) {
        this(options, allowNonTls, false, clock, log);
    }

    private TlsSetup(TlsOptions options, boolean allowNonTls, boolean isForPeers, BrokerClock clock, ServerLog log) {
        this.options = options;
        this.allowNonTls = allowNonTls;
        this.check = new PeerCheck(options, clock);
        this.limiter = new HandshakeLimiter(options.connectionRateLimit(), clock, log);
        TlsCredentials credentials = Stapling.prepare(TlsCredentials.load(options), options, clock);
        boolean staples = Stapling.isUsed(credentials, options.stapling());
        this.handshakes = staples ? Stapling.handshakes() : ImmediateExecutor.INSTANCE;
        this.timeout = staples ? Stapling.handshakeTimeout(options.timeout()) : options.timeout();
        this.groups = KeyExchangeGroups.of(options.curvePreferences());
        boolean verifies = options.verify() || options.verifyAndMap() || options.verifyOptional();
        this.provider = TlsProvider.of(options, credentials);
        this.nativePeers = isForPeers ? NativePeerTls.of(options, credentials, log) : null;
        if (verifies) {
            this.context = new VerifyingContexts(TlsContexts.verifyingServers(options, credentials), staples, clock);
        } else {
            SslContext only = provider.isNative()
                    ? TlsContexts.nativeServer(options, credentials, groups)
                    : TlsContexts.jdkServer(options, credentials);
            this.context = () -> only;
        }
        TlsKeyMaterial material = options.keyMaterial();
        this.chains =
                verifies ? PeerChains.to(credentials.authorities(), material == null ? null : material.trust()) : null;
        this.revocation = revocation(options, chains, clock, log);
    }

    private static @Nullable RevocationCheck revocation(
            TlsOptions options, @Nullable PeerChains chains, BrokerClock clock, ServerLog log) {
        OcspPeerOptions ocsp = options.ocspPeer();
        if (ocsp == null) {
            return null;
        }
        if (chains == null || options.verifyOptional()) {
            throw new TlsSetupException(
                    "OCSP peer verification for client connections requires TLS verify (mTLS) to be enabled");
        }
        if (chains.isEmpty()) {
            throw new TlsSetupException("ocsp_peer requires the CAs of client certificates: set ca_file");
        }
        return new RevocationCheck(ocsp, chains, clock, log);
    }

    /**
     * Creates the setup for a port on which the client starts with the TLS handshake and no INFO precedes it.
     *
     * @throws TlsSetupException if something is missing, unreadable or invalid
     */
    public static TlsSetup withoutInfo(TlsOptions options, BrokerClock clock, ServerLog log) {
        return new TlsSetup(withHandshakeFirst(options), false, clock, log);
    }

    /** The same for the port of routes or gateways. */
    static TlsSetup ofPeers(TlsOptions options, BrokerClock clock, ServerLog log) {
        return new TlsSetup(withHandshakeFirst(options), false, true, clock, log);
    }

    private static TlsOptions withHandshakeFirst(TlsOptions options) {
        return options.toBuilder().handshakeFirst(HandshakeFirst.ON).build();
    }

    /** What the outbound connections of such a port share with it. */
    @Nullable
    NativePeerTls nativePeers() {
        return nativePeers;
    }

    /**
     * A context for HTTPS with the same certificates, which does not request client certificates.
     *
     * @throws TlsSetupException if something is missing, unreadable or invalid
     */
    public static SslContext httpsContext(TlsOptions options) {
        return TlsContexts.jdkServer(options, TlsCredentials.load(options));
    }

    /** Closes HTTPS connections that start a renegotiation; applied to their channels after the TLS handler. */
    public static ChannelPipelineConfigurer httpsGuard() {
        return (observer, channel, address) ->
                channel.pipeline().addFirst(new RenegotiationGuard(ChannelHandlerContext::close));
    }

    /** The TLS implementation in use, for the log. */
    public String provider() {
        return provider.description();
    }

    /** The handshakes that wait on {@code loop}. */
    HandshakeQueue queueOf(EventExecutor loop) {
        // A task that is not scheduled would still run in the current iteration.
        return queues.computeIfAbsent(
                loop, key -> new HandshakeQueue(task -> key.schedule(task, 0, TimeUnit.NANOSECONDS)));
    }

    /** The server's side of TLS for one connection. Its owner enforces the handshake timeout. */
    SslHandler newHandler(ByteBufAllocator allocator) {
        SslHandler handler = nativePeers == null ? null : nativePeers.accepting(allocator);
        if (handler == null) {
            handler = provider.isNative()
                    ? context.get().newHandler(allocator)
                    : new SslHandler(jdkEngine(allocator), handshakes);
        }
        handler.setHandshakeTimeoutMillis(0);
        handler.setCloseNotifyFlushTimeoutMillis(LAST_ALERT_MILLIS);
        return handler;
    }

    private SSLEngine jdkEngine(ByteBufAllocator allocator) {
        SSLEngine engine = context.get().newEngine(allocator);
        if (groups != null) {
            SSLParameters parameters = engine.getSSLParameters();
            groups.applyTo(parameters);
            engine.setSSLParameters(parameters);
        }
        return engine;
    }

    /** Notes a finished handshake. Returns why its client, which has presented {@code peer}, is rejected; null if it is accepted. */
    @Nullable
    String established(List<X509Certificate> peer) {
        if (context instanceof VerifyingContexts verifying) {
            verifying.established(peer);
        }
        return check.problemOf(peer);
    }

    /** A client was rejected after its handshake: it must not come back with the same session. */
    void forgetSessions() {
        if (context instanceof VerifyingContexts verifying) {
            verifying.replace();
        }
    }

    /** Lazily builds the verified chain of {@code peer}, as of the time of the handshake. */
    Supplier<List<X509Certificate>> verifiedChainOf(List<X509Certificate> peer, Instant verifiedAt) {
        PeerChains known = chains;
        return known == null || peer.isEmpty() ? List::of : () -> known.chainOf(peer, verifiedAt);
    }

    /** The OCSP check of client certificates; null if it is disabled. */
    @Nullable
    RevocationCheck revocation() {
        return revocation;
    }

    /** Whether clients are asked for a certificate. */
    boolean verifiesClients() {
        return chains != null;
    }

    boolean allowNonTls() {
        return allowNonTls;
    }

    HandshakeLimiter limiter() {
        return limiter;
    }

    /** The handshake timeout, in nanoseconds. */
    long timeoutNanos() {
        return timeout.toNanos();
    }

    /** Whether INFO is held back for a client that begins with the handshake. */
    boolean isHandshakeFirst() {
        return options.handshakeFirst().mode() != HandshakeFirst.Mode.OFF;
    }

    /** How long INFO is held back at most, in nanoseconds; 0 if it never comes before the handshake. */
    long fallbackNanos() {
        return options.handshakeFirst().fallback().toNanos();
    }
}
