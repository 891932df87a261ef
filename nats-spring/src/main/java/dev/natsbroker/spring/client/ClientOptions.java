package dev.natsbroker.spring.client;

import io.nats.client.ErrorListener;
import io.nats.client.Options;
import org.jspecify.annotations.Nullable;

/** Tells what an application has set in jnats' options from what jnats has filled in. */
public final class ClientOptions {
    private static final String DEFAULT_ERROR_LISTENER = "io.nats.client.impl.ErrorListenerLoggerImpl";

    private ClientOptions() {}

    /** Checks that the error listener of jnats is told from an application's. */
    public static void check() {
        ClientLibrary.require(
                errorListenerOf(Options.builder().build()) == null, "it has another default error listener");
    }

    /** A builder with the same options. */
    public static Options.Builder copyOf(Options options) {
        Options.Builder copy = new Options.Builder(options);
        if (!options.isTraceConnection()) {
            // The library (2.27.0) mistakes a copied no-op trace logger for a request to enable tracing.
            copy.timeTraceLogger(null);
        }
        return copy;
    }

    /** The application's error listener; null if it has set none. */
    public static @Nullable ErrorListener errorListenerOf(Options options) {
        ErrorListener listener = options.getErrorListener();
        return listener == null || listener.getClass().getName().equals(DEFAULT_ERROR_LISTENER) ? null : listener;
    }
}
