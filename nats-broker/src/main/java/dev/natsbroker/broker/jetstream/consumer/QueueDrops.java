package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Counts and logs what the queue of one MQTT session has dropped. Owned by the lane. */
final class QueueDrops {
    /** Long, because a whole fleet may be absent. */
    private static final long LOG_NANOS = Duration.ofHours(1).toNanos();

    private static final long REPORT_NANOS = Duration.ofSeconds(1).toNanos();

    private final ConsumerContext context;
    private Timers.@Nullable Timer reporting;
    private long reported;
    private long count;
    private long droppedAt;
    private long loggedAt;
    private String limit = "";

    QueueDrops(ConsumerContext context) {
        this.context = context;
    }

    /** Counts a message that has exceeded this limit. */
    void count(String exceeded) {
        limit = exceeded;
        droppedAt = context.clock.nanoTime();
        context.stream.services().queueDrops().increment();
        count++;
        if (reporting == null) {
            report();
        }
    }

    /** A full queue drops a message for each publish, so those after the first are reported together. */
    private void report() {
        reporting = null;
        if (count == reported) {
            return;
        }
        boolean isLogged = reported == 0 || droppedAt - loggedAt >= LOG_NANOS;
        loggedAt = isLogged ? droppedAt : loggedAt;
        String owner = context.config().description();
        context.refused(
                isLogged ? Level.WARN : Level.DEBUG,
                RefusalCause.MQTT_QUEUE_FULL,
                "drops the oldest messages" + (owner.isEmpty() ? "" : " of " + Subjects.quote(owner)) + " at " + limit
                        + " (" + count + " so far): raise it, or end the session",
                count - reported);
        reported = count;
        reporting = context.timers.after(REPORT_NANOS, this::report);
    }

    ConsumerProgress.@Nullable Drops figures() {
        return count == 0
                ? null
                : new ConsumerProgress.Drops(count, limit, Duration.ofNanos(context.clock.nanoTime() - droppedAt));
    }
}
