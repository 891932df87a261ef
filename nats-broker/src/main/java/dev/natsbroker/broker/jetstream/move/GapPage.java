package dev.natsbroker.broker.jetstream.move;

import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.util.stream.LongStream;

/**
 * Sequences deleted from a store that its copy may still have. Written and applied on the lanes of the stores.
 *
 * @param first everything before this sequence is deleted
 * @param bounds the first and the last sequence of each later gap
 * @param next where the next page begins; 0 if this is the last one
 * @param hasErased whether the store may have erased a message since the move began
 */
public record GapPage(long first, long[] bounds, long next, Boolean hasErased) {

    private static final int GAPS_MAX = 8 << 10;
    private static final int REMOVALS_MAX = 8 << 10;
    private static final byte[] EVERYTHING = {'>'};

    /** The page that begins at a sequence. */
    public static GapPage read(StreamStore store, long from, boolean hasErased) {
        LongStream.Builder bounds = LongStream.builder();
        long next =
                store.deleted(from, GAPS_MAX, (start, end) -> bounds.add(start).add(end));
        return new GapPage(store.firstSequence(), bounds.build().toArray(), next, hasErased);
    }

    /**
     * Removes the messages, or some of them if they are many; returns where to continue, 0 at the end.
     *
     * @param mayErase whether this copy erases what the source may have erased. That does not record which, so it is all of them
     */
    public long apply(StreamStore store, boolean mayErase) {
        long oldest = store.firstSequence();
        long messages = store.messages();
        long rest = removeFrom(store);
        if (mayErase && hasErased && store.messages() < messages) {
            store.eraseRemoved(oldest, store.lastSequence());
        }
        return rest;
    }

    private long removeFrom(StreamStore store) {
        store.purge(EVERYTHING, Math.min(first, store.lastSequence() + 1), 0);
        int removed = 0;
        for (int i = 0; i < bounds.length; i += 2) {
            long sequence = store.nextMatching(SubjectFilter.ALL, bounds[i]);
            for (;
                    sequence != 0 && sequence <= bounds[i + 1];
                    sequence = store.nextMatching(SubjectFilter.ALL, sequence + 1)) {
                if (removed++ == REMOVALS_MAX) {
                    return sequence;
                }
                store.remove(sequence, false);
            }
        }
        return next;
    }
}
