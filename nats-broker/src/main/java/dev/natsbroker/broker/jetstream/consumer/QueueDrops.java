package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Counts and logs what the queue of one MQTT session has dropped. Owned by the lane. */
final class QueueDrops {
    /** Long, because a whole fleet may be absent. */
    private static final long LOG_NANOS = Duration.ofHours(1).toNanos();

    private final ConsumerContext context;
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
        boolean isLogged = ++count == 1 || droppedAt - loggedAt >= LOG_NANOS;
        loggedAt = isLogged ? droppedAt : loggedAt;
        String owner = context.config().description();
        context.refused(
                isLogged ? Level.WARN : Level.DEBUG,
                RefusalCause.MQTT_QUEUE_FULL,
                "drops the oldest messages" + (owner.isEmpty() ? "" : " of " + Subjects.quote(owner)) + " at " + limit
                        + " (" + count + " so far): raise it, or end the session");
    }

    ConsumerProgress.@Nullable Drops figures() {
        return count == 0
                ? null
                : new ConsumerProgress.Drops(count, limit, Duration.ofNanos(context.clock.nanoTime() - droppedAt));
    }
}
