package dev.natsbroker.spring.client.dial;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** An SSL context for one connection, whose sockets verify the name of the server that is being tried. Thread-safe. */
final class NameCheckingContext extends SSLContext {
    private final SSLContext base;
    private final NameCheck check;

    NameCheckingContext(SSLContext context, NameCheck check, DialingPool pool) {
        super(new Spi(baseOf(context), pool), context.getProvider(), context.getProtocol());
        this.base = baseOf(context);
        this.check = check;
    }

    private static SSLContext baseOf(SSLContext context) {
        return context instanceof NameCheckingContext earlier ? earlier.base : context;
    }

    NameCheck check() {
        return check;
    }

    private static final class Spi extends SSLContextSpi {
        private final SSLContext base;
        private final DialingPool pool;

        Spi(SSLContext base, DialingPool pool) {
            this.base = base;
            this.pool = pool;
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
                throws KeyManagementException {
            throw new KeyManagementException("The context of a connection is already initialized");
        }

        /** Only an application's own data port uses an engine. The JDK verifies the name then. */
        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            try {
                DialingPool.Attempt attempt = pool.attempt();
                SSLEngine engine = base.createSSLEngine(
                        attempt.mustProveName() ? attempt.nameToProve() : attempt.serverName(), port);
                SSLParameters parameters = engine.getSSLParameters();
                if (attempt.mustProveName()) {
                    parameters.setEndpointIdentificationAlgorithm("HTTPS");
                }
                engine.setSSLParameters(parameters);
                return engine;
            } catch (SSLException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return engineCreateSSLEngine("", -1);
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return new Sockets(base.getSocketFactory(), pool);
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return base.getServerSocketFactory();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return base.getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return base.getClientSessionContext();
        }

        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            return base.getDefaultSSLParameters();
        }

        @Override
        protected SSLParameters engineGetSupportedSSLParameters() {
            return base.getSupportedSSLParameters();
        }
    }

    private static final class Sockets extends SSLSocketFactory {
        private final SSLSocketFactory base;
        private final DialingPool pool;

        Sockets(SSLSocketFactory base, DialingPool pool) {
            this.base = base;
            this.pool = pool;
        }

        private static Socket named(DialingPool.Attempt attempt, Socket socket) {
            return attempt.mustProveName() ? new NameCheckingSocket((SSLSocket) socket, attempt) : socket;
        }

        @Override
        public Socket createSocket(Socket plain, String host, int port, boolean autoClose) throws IOException {
            return named(pool.attempt(), base.createSocket(plain, host, port, autoClose));
        }

        @Override
        public Socket createSocket() throws IOException {
            return named(pool.attempt(), base.createSocket());
        }

        @Override
        public Socket createSocket(String host, int port) throws IOException {
            return named(pool.attempt(), base.createSocket(host, port));
        }

        @Override
        public Socket createSocket(InetAddress host, int port) throws IOException {
            return named(pool.attempt(), base.createSocket(host, port));
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
            return named(pool.attempt(), base.createSocket(host, port, local, localPort));
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
            return named(pool.attempt(), base.createSocket(host, port, local, localPort));
        }

        @Override
        public String[] getDefaultCipherSuites() {
            return base.getDefaultCipherSuites();
        }

        @Override
        public String[] getSupportedCipherSuites() {
            return base.getSupportedCipherSuites();
        }
    }
}
