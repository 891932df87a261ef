package dev.natsbroker.spring.client.dial;

import dev.natsbroker.spring.client.ClientOptions;
import io.nats.client.Options;
import io.nats.client.Options.HostnameResolveMode;
import io.nats.client.support.NatsUri;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Makes a connection try all addresses of a name, and verify the server's name. Prepare the options anew for each connection. */
public final class Dialer {
    private static final NameCheck BY_DEFAULT = NameCheck.on("");

    private Dialer() {}

    /**
     * A copy of the options that checks names as they were prepared to do. Options that were never prepared get the check if they use the JVM's
     * default context; any other context is the application's own, and stays as it is.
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
     * @param check null to leave the context as it is, and the check to jnats
     */
    public static Options.Builder prepare(Options options, @Nullable NameCheck check) {
        SSLContext context = options.getSslContext();
        DialingPool pool = new DialingPool(options.getServerPool(), context == null ? null : check);
        Options.Builder copy = ClientOptions.copyOf(options).serverPool(pool);
        if (context != null && check != null) {
            copy.sslContext(new NameCheckingContext(context, check, pool)).tlsVerifyHostname(false);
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
