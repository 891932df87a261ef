package dev.natsbroker.broker.transport;

import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * The TLS of {@code https} requests. Their short connections share a context, so that they resume sessions.
 *
 * @param context null for the JVM's default
 * @param parameters the versions and cipher suites; null for those of the context
 * @param verifies whether the server's name is checked
 */
record HttpTls(@Nullable SSLContext context, @Nullable SSLParameters parameters, boolean verifies) {
    static final HttpTls OF_JVM = new HttpTls(null, null, true);

    SSLEngine newEngine(ExpectedServer server, int port) throws NoSuchAlgorithmException {
        SSLEngine engine = (context == null ? SSLContext.getDefault() : context).createSSLEngine(server.host(), port);
        engine.setUseClientMode(true);
        if (parameters != null) {
            engine.setSSLParameters(parameters);
        }
        server.applyTo(engine, verifies);
        return engine;
    }
}
