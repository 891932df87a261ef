package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.util.concurrent.TimeUnit;

/** Counts the messages that a consumer skips because its receivers may not see their subjects. Owned by the lane. */
final class DeniedMessages {
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ConsumerContext context;

    /** The denials since a message was last received. */
    private long run;

    private boolean hasLoggedStall;
    private long stallLoggedNanos;

    DeniedMessages(ConsumerContext context) {
        this.context = context;
    }

    void add(StoredMessage message) {
        run++;
        context.refused(
                Level.WARN,
                RefusalCause.DELIVERY_DENIED,
                "skips message " + message.sequence() + ": the permissions of its receiver deny "
                        + Subjects.quote(DeadLetter.subjectOf(message))
                        + ". Allow the subject, or exclude it by the consumer's filter");
    }

    /** A message was received. */
    void endRun() {
        run = 0;
    }

    /** The consumer has reached {@code max_ack_pending}. If denied messages fill all of that, they make a run, at the latest when they come again. */
    void stalled(long maxAckPending, long nowNanos) {
        if (run >= maxAckPending && (!hasLoggedStall || nowNanos - stallLoggedNanos >= PAUSE_NANOS)) {
            hasLoggedStall = true;
            stallLoggedNanos = nowNanos;
            context.warn(
                    "delivers no new messages: its max_ack_pending of " + maxAckPending
                            + " is used up by messages that its receivers are denied. Allow their subjects, or set max_deliver");
        }
    }
}
