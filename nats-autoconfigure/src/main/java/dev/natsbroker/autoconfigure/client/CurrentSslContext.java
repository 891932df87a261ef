package dev.natsbroker.autoconfigure.client;

import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;

/**
 * An SSL context that follows reloads of an SSL bundle. The client library retains its context for its whole lifetime and requests a socket
 * factory from it on each connect, so it would otherwise keep using expired certificates. Thread-safe.
 */
final class CurrentSslContext extends SSLContext {
    /**
     * Creates a context that delegates to the bundle that {@code bundle} supplies at the time of use.
     *
     * @throws IllegalStateException if the current bundle is unusable
     */
    CurrentSslContext(Supplier<SslBundle> bundle) {
        this(new Current(bundle));
    }

    private CurrentSslContext(Current current) {
        super(current, current.get().getProvider(), current.get().getProtocol());
    }

    private static final class Current extends SSLContextSpi {
        private final Supplier<SslBundle> bundles;
        private volatile @Nullable Made last;

        Current(Supplier<SslBundle> bundles) {
            this.bundles = bundles;
        }

        SSLContext get() {
            SslBundle bundle = bundles.get();
            Made known = last;
            if (known == null || known.bundle != bundle) {
                known = new Made(bundle, bundle.createSslContext());
                last = known;
            }
            return known.context;
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
                throws KeyManagementException {
            throw new KeyManagementException("Keys and trust come from an SSL bundle");
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return get().getSocketFactory();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return get().getServerSocketFactory();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return get().createSSLEngine();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return get().createSSLEngine(host, port);
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return get().getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return get().getClientSessionContext();
        }

        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            return get().getDefaultSSLParameters();
        }

        @Override
        protected SSLParameters engineGetSupportedSSLParameters() {
            return get().getSupportedSSLParameters();
        }
    }

    private record Made(SslBundle bundle, SSLContext context) {}
}
