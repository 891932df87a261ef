package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;

/** Decides whether a consumer is notified of its matching messages only, or of all. Called on the lane. */
final class FilterIndexing {
    /** More filters would take too long to index in one step. */
    private static final int FILTERS_MAX = 256;

    private FilterIndexing() {}

    static boolean applies(SubjectFilter filter, PendingMessages pending, ReadableStore store) {
        return !filter.isAll() && filter.filters().size() <= FILTERS_MAX && matchesAll(filter, pending, store);
    }

    /** Messages that were delivered under an earlier filter may still be pending, and their removal must be noticed. */
    private static boolean matchesAll(SubjectFilter filter, PendingMessages pending, ReadableStore store) {
        StoredMessage message = new StoredMessage();
        for (int entry = 0; entry < pending.limit(); entry++) {
            if (pending.isUsed(entry)
                    && store.readSubject(pending.sequence(entry), message)
                    && !filter.matches(message.buffer(), message.subjectOffset(), message.subjectLength())) {
                return false;
            }
        }
        return true;
    }
}
