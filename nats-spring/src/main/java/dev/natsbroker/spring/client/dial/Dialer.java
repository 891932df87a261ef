package dev.natsbroker.spring.client.dial;

import dev.natsbroker.spring.client.ClientOptions;
import io.nats.client.Options;
import io.nats.client.Options.HostnameResolveMode;
import io.nats.client.support.NatsUri;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Makes a connection try all addresses of a name, send SNI, and verify the server's name. Prepare the options anew for each connection. */
public final class Dialer {
    private static final NameCheck BY_DEFAULT = NameCheck.on("");

    private Dialer() {}

    /**
     * A copy of the options that checks names as they were prepared to do. Options that were never prepared get the check if they use the JVM's
     * default context; any other context is the application's own, and decides by itself what it verifies.
     */
    public static Options.Builder prepare(Options options) {
        SSLContext context = options.getSslContext();
        if (context instanceof NameCheckingContext prepared) {
            return prepare(options, prepared.check());
        }
        return prepare(options, context != null && isDefault(context) ? BY_DEFAULT : null);
    }

    /**
     * A copy of the options that applies {@code check} after their context has verified the certificate's chain.
     *
     * @param check null to leave the context as it is
     * @throws IllegalArgumentException if the options ask for TLS, and have a URL that would ignore that
     */
    public static Options.Builder prepare(Options options, @Nullable NameCheck check) {
        SSLContext context = options.getSslContext();
        if (context != null) {
            requireNoPlainWebSocket(options, NameCheckingContext.baseOf(context));
        }
        DialingPool pool = new DialingPool(options.getServerPool(), context == null ? null : check);
        Options.Builder copy = ClientOptions.copyOf(options).serverPool(pool);
        if (context != null && check != null) {
            copy.sslContext(new NameCheckingContext(context, check, pool));
        }
        if (needsHappyEyeballs(options)) {
            copy.hostnameResolveMode(HostnameResolveMode.HappyEyeballs);
        }
        return copy;
    }

    /** The latest mismatch since the connection with these options was last established; null if there was none. */
    public static @Nullable NameMismatchException mismatchOf(Options options) {
        return options.getServerPool() instanceof DialingPool pool ? pool.mismatch() : null;
    }

    /** jnats never encrypts {@code ws://}. The default context beside a secure URL is no setting: jnats has added it for that URL. */
    private static void requireNoPlainWebSocket(Options options, SSLContext context) {
        List<NatsUri> servers = options.getNatsServerUris();
        for (NatsUri server : servers) {
            if (server.isWebsocket()
                    && !server.isSecure()
                    && (options.isTlsFirst() || servers.stream().noneMatch(NatsUri::isSecure) || !isDefault(context))) {
                throw new IllegalArgumentException("TLS is configured, but ws://"
                        + ServerUrls.readable(server.getHost()) + ":" + server.getPort()
                        + " is never encrypted. Write wss://, or remove the TLS settings");
            }
        }
    }

    /** In its default mode, jnats tries only the first address of a WebSocket URL. */
    private static boolean needsHappyEyeballs(Options options) {
        return options.hostnameResolveMode() == HostnameResolveMode.ResolveToAll
                && options.getProxy() == null
                && options.getNatsServerUris().stream().allMatch(NatsUri::isWebsocket);
    }

    private static boolean isDefault(SSLContext context) {
        try {
            return context.equals(SSLContext.getDefault());
        } catch (NoSuchAlgorithmException e) {
            return false;
        }
    }
}
