package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.metadata.FileMetadata;
import dev.natsbroker.broker.jetstream.store.file.segment.FileMessages;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;

/**
 * Frees the space of a store whose messages have stopped changing: only a checkpoint does that, and a quiet log starts none. Owned by the stream's
 * lane.
 */
final class IdleShrinking {

    /** The ticks without a change before the first attempt, and between two attempts. */
    private static final int TICKS = 3;

    private final StoreContext context;
    private final FileMessages messages;
    private final FileMetadata metadata;

    private long lastSequence;
    private long messageCount;
    private long idleTicks;

    /** Whether the segments had nothing to free, and have not changed since. */
    private boolean areSegmentsSettled;

    IdleShrinking(StoreContext context, FileMessages messages, FileMetadata metadata) {
        this.context = context;
        this.messages = messages;
        this.metadata = metadata;
    }

    /** To be called every few seconds. */
    void tick() {
        if (messages.capture().tickBackoffs()) {
            areSegmentsSettled = false;
        }
        if (hasChanged()) {
            lastSequence = messages.totals().last();
            messageCount = messages.totals().messages();
            idleTicks = 0;
            areSegmentsSettled = false;
        } else if (++idleTicks % TICKS == 0) {
            review();
        }
    }

    /** Freeing takes several checkpoints, which follow one another at once unless one has failed to compact. */
    void checkpointDone(boolean hasSucceeded) {
        areSegmentsSettled = false;
        if (hasSucceeded && idleTicks >= TICKS && !hasChanged()) {
            review();
        }
    }

    /** Spares the log a look at the segments of each idle store. */
    long excessBytes() {
        return areSegmentsSettled && !hasChanged() ? 0 : messages.capture().excessBytes();
    }

    private boolean hasChanged() {
        return lastSequence != messages.totals().last()
                || messageCount != messages.totals().messages();
    }

    private void review() {
        if (context.health().rejectsChanges()) {
            return;
        }
        messages.subjects().shrink();
        areSegmentsSettled = areSegmentsSettled || !messages.capture().canShrink();
        if (!areSegmentsSettled
                || messages.subjects().hasObsoleteFiles()
                || metadata.extras().ids().hasExpiredFiles()) {
            messages.capture().requestShrink();
            context.log().requestCheckpoint();
        }
    }
}
