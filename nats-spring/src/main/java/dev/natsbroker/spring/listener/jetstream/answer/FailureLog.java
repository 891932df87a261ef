package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.OneLineLogger;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.springframework.core.NestedExceptionUtils;

/**
 * Lets a listener log a failure once, and then counts its repeats in one line a minute. Failures are alike if they have the same consequence, the same
 * classes, and a root cause from the same line of code. Their texts do not count, because those often name the message. Thread-safe.
 */
public final class FailureLog {
    private static final Logger log = OneLineLogger.of(FailureLog.class);
    private static final long INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    /** The first message with a failure shows its retries, as many as it has by default, so that one can follow it to its end. */
    private static final int RETRIES_SHOWN = 4;

    private final Map<Kind, Repeats> recent = new HashMap<>();

    /** What follows from a failure. */
    public enum Consequence {
        WAIT(Level.WARN, "after which it waited"),
        RETRY(Level.WARN, "after which the message is redelivered"),
        KEEP(Level.ERROR, "after which the message stays unacknowledged"),
        DEAD_LETTER(Level.ERROR, "after which the message became a dead letter"),
        UNSENT_DEAD_LETTER(Level.ERROR, "and could not publish the dead letter"),
        SKIP(Level.ERROR, "after which the message is not redelivered");

        private final Level level;
        private final String text;

        Consequence(Level level, String text) {
            this.level = level;
            this.text = text;
        }
    }

    private record Kind(
            Consequence consequence,
            Class<?> type,
            Class<?> rootType,
            @Nullable StackTraceElement origin) {}

    /** @param shown how many lines the message {@code first} has had */
    private record Repeats(long sinceNanos, long count, Delivery last, Throwable failure, String first, int shown) {}

    /** Counts a failure, and returns whether it is new, so that the caller has to log it. */
    public boolean isNew(Consequence consequence, Delivery delivery, Throwable failure, long nowNanos) {
        Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
        StackTraceElement[] trace = root.getStackTrace();
        Kind kind = new Kind(consequence, failure.getClass(), root.getClass(), trace.length == 0 ? null : trace[0]);
        synchronized (recent) {
            Repeats before = recent.get(kind);
            if (before == null) {
                recent.put(kind, new Repeats(nowNanos, 0, delivery, failure, delivery.toString(), 1));
                return true;
            }
            boolean isShown = consequence == Consequence.RETRY
                    && before.shown < RETRIES_SHOWN
                    && before.first.equals(delivery.toString());
            long count = before.count + (isShown ? 0 : 1);
            int shown = before.shown + (isShown ? 1 : 0);
            recent.put(kind, new Repeats(before.sinceNanos, count, delivery, failure, before.first, shown));
            return isShown;
        }
    }

    /** Logs the counts whose minute is over. A failure that has not repeated in its minute is new again. */
    public void report(String listener, long nowNanos) {
        synchronized (recent) {
            recent.values().removeIf(each -> each.count == 0 && nowNanos - each.sinceNanos >= INTERVAL_NANOS);
            recent.replaceAll((kind, each) -> {
                if (nowNanos - each.sinceNanos < INTERVAL_NANOS) {
                    return each;
                }
                log(listener, kind, each);
                return new Repeats(nowNanos, 0, each.last, each.failure, each.first, each.shown);
            });
        }
    }

    /** Logs all counts, because the listener stops. */
    public void reportAll(String listener) {
        synchronized (recent) {
            recent.forEach((kind, each) -> log(listener, kind, each));
            recent.clear();
        }
    }

    private static void log(String listener, Kind kind, Repeats repeats) {
        if (repeats.count > 0) {
            String often = repeats.count == 1 ? "once more" : repeats.count + " more times";
            String text = "Listener '" + listener + "' has failed " + often + " within a minute, "
                    + kind.consequence.text + ". The last time was on " + repeats.last + ": " + repeats.failure;
            if (kind.consequence.level == Level.ERROR) {
                log.error(text);
            } else {
                log.warn(text);
            }
        }
    }
}
