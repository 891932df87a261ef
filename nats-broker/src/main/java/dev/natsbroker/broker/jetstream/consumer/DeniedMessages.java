package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.subject.Subjects;
import java.util.concurrent.TimeUnit;

/** Logs the messages that a consumer passes because its receivers may not see their subjects, at most once a minute. Owned by the lane. */
final class DeniedMessages {
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ConsumerContext context;
    private long count;
    private long loggedNanos;

    DeniedMessages(ConsumerContext context) {
        this.context = context;
    }

    void add(StoredMessage message, long nowNanos) {
        if (count++ == 0 || nowNanos - loggedNanos >= PAUSE_NANOS) {
            loggedNanos = nowNanos;
            context.warn("passes message " + message.sequence() + " (" + count
                    + " so far): the permissions of its receiver deny "
                    + Subjects.quote(DeadLetter.subjectOf(message))
                    + ". Allow the subject, or exclude it by the consumer's filter");
        }
    }
}
