package dev.natsbroker.spring.websocket;

import dev.natsbroker.spring.OneLineLogger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/** Counts lost messages, and logs them in sums, since an outage loses many. Thread-safe. */
final class Losses {

    private static final Logger log = OneLineLogger.of(Losses.class);

    private final String what;
    private final AtomicLong total = new AtomicLong();
    private final AtomicLong logged = new AtomicLong();
    private volatile String lastReason = "";

    Losses(String what) {
        this.what = what;
    }

    void add(long count, String reason) {
        lastReason = reason;
        total.addAndGet(count);
    }

    long total() {
        return total.get();
    }

    /** Logs those since the last call. */
    void log() {
        long now = total.get();
        long count = now - logged.getAndSet(now);
        if (count > 0) {
            log.warn("WebSocket messages {}: {}. The last reason: {}", what, count, lastReason);
        }
    }
}
