package dev.natsbroker.spring.client;

import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.OneLineLogger;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A warning that may be due for every message. The first is logged at once, and of those that follow the last one every few seconds. Thread-safe. */
public final class ThrottledWarning {
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final Logger log = OneLineLogger.of(ThrottledWarning.class);

    private final Object lock = new Object();

    // guarded by lock
    private boolean isThrottled;
    private long withheld;
    private @Nullable Supplier<String> last;

    public void warn(Supplier<String> text, NatsScheduler scheduler) {
        synchronized (lock) {
            if (isThrottled) {
                withheld++;
                last = text;
            } else {
                log.warn(text.get());
                throttle(scheduler);
            }
        }
    }

    private void throttle(NatsScheduler scheduler) {
        scheduler.schedule(() -> endInterval(scheduler), INTERVAL);
        isThrottled = true;
    }

    private void endInterval(NatsScheduler scheduler) {
        synchronized (lock) {
            isThrottled = false;
            if (flush()) {
                throttle(scheduler);
            }
        }
    }

    /** Logs what has been withheld; returns whether there was any. */
    public boolean flush() {
        synchronized (lock) {
            Supplier<String> text = last;
            if (text != null) {
                log.warn("{} ({} like it since the last warning)", text.get(), withheld);
            }
            last = null;
            withheld = 0;
            return text != null;
        }
    }
}
