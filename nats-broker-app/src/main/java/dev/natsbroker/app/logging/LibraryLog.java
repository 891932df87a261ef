package dev.natsbroker.app.logging;

import dev.natsbroker.broker.runtime.ServerLog;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the SLF4J output of libraries to the broker's log, once that is open. A process has one log, so this is the only static state of
 * the application.
 */
public final class LibraryLog {
    private static final AtomicReference<@Nullable ServerLog> LOG = new AtomicReference<>();

    private LibraryLog() {}

    /** Forwards to this log from now on. */
    public static void directTo(ServerLog log) {
        LOG.set(log);
    }

    static @Nullable ServerLog current() {
        return LOG.get();
    }
}
