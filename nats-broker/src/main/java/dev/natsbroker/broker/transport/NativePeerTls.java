package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.ServerLog;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * BoringSSL for the connections between servers: the JDK's ciphers are slow until they are compiled, which is when a restarted server has to catch
 * up. Thread-safe.
 *
 * <p>BoringSSL cannot verify a peer with an Ed25519 or P-521 key, and a failed handshake does not tell whether that was the reason. So after a failure,
 * further connections are left to the JDK, until a reload.
 */
final class NativePeerTls {
    private final Supplier<SslContext> servers;
    private final Supplier<SslContext> clients;
    private final ServerLog log;
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    private NativePeerTls(TlsOptions options, TlsCredentials credentials, ServerLog log) {
        this.servers = TlsContexts.nativeVerifyingServers(options, credentials);
        this.clients = TlsContexts.clients(options, credentials, SslProvider.OPENSSL_REFCNT);
        this.log = log;
    }

    /** Null if these options or keys need the JDK. */
    static @Nullable NativePeerTls of(TlsOptions options, TlsCredentials credentials, ServerLog log) {
        boolean isMutual = options.verify() || options.verifyAndMap();
        return isMutual
                        && credentials.pairs().stream()
                                .flatMap(pair -> pair.chain().stream())
                                .noneMatch(NativePeerTls::needsJdk)
                        && TlsProvider.ofPeers(options, credentials).isNative()
                ? new NativePeerTls(options, credentials, log)
                : null;
    }

    private static boolean needsJdk(X509Certificate certificate) {
        return certificate.getSigAlgName().startsWith("Ed")
                || (certificate.getPublicKey() instanceof ECKey key
                        && key.getParams().getOrder().bitLength() == 521);
    }

    /** The handler of an inbound connection; null if the JDK has to serve it. */
    @Nullable
    SslHandler accepting(ByteBufAllocator allocator) {
        return handler(servers, context -> context.newHandler(allocator));
    }

    /** The same for an outbound one, whose remote certificate must contain {@code host}. */
    @Nullable
    SslHandler connecting(ByteBufAllocator allocator, String host, int port) {
        return handler(clients, context -> context.newHandler(allocator, host, port));
    }

    /** Each connection has a context of its own, so that no session is resumed with certificates that were renewed since. */
    private @Nullable SslHandler handler(Supplier<SslContext> contexts, Function<SslContext, SslHandler> creation) {
        if (hasFailed.get()) {
            return null;
        }
        SslContext context = null;
        try {
            context = contexts.get();
            SslHandler handler = creation.apply(context);
            handler.handshakeFuture().addListener(handshake -> ended(handshake.cause()));
            return handler;
        } catch (TlsSetupException e) {
            leaveToJdk(String.valueOf(e.getMessage()));
            return null;
        } finally {
            ReferenceCountUtil.release(context); // the handler has retained it
        }
    }

    private void ended(@Nullable Throwable failure) {
        boolean isRejection = failure instanceof SSLException
                && !(failure instanceof SslHandshakeTimeoutException)
                && !TlsGate.isDisconnect(failure);
        if (isRejection) {
            leaveToJdk("a handshake with BoringSSL has failed");
        }
    }

    private void leaveToJdk(String reason) {
        if (!hasFailed.getAndSet(true)) {
            log.info("TLS provider for further connections between servers: JDK (" + reason + ")");
        }
    }
}
