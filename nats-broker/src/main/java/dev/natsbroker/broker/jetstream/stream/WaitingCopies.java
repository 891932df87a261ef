package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.core.DelayedSubjects;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;

/** Finds the oldest delayed message that waits in a mirror. It searches the store only while there may be one. Owned by the lane. */
final class WaitingCopies {
    private static final long NONE = Long.MAX_VALUE;

    private final ReadableStore store;
    private final SubjectFilter waiting = SubjectFilter.of(DelayedSubjects.FILTER);
    private final StoredMessage message = new StoredMessage();
    private final PublishHeaders headers = new PublishHeaders();

    /** No message before this sequence waits. */
    private long from = 1;

    WaitingCopies(ReadableStore store) {
        this.store = store;
    }

    void stored(NewMessage copy) {
        if (from == NONE && DelayedSubjects.contain(copy.subject, copy.subjectOffset, copy.subjectLength)) {
            from = copy.sequence;
        }
    }

    /** Returns its sequence, or 0 if no message waits. */
    long oldest() {
        while (from != NONE) {
            long sequence = store.nextMatching(waiting, from);
            if (sequence > 0 && store.read(sequence, message) && DelayedSubjects.isWaiting(message, headers)) {
                from = sequence;
                return sequence;
            }
            from = sequence == 0 ? NONE : sequence + 1;
        }
        return 0;
    }
}
