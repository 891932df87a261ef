package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;

/**
 * The heap that all restores of a server may hold together: chunks and messages that are not written yet, and consumers until the end. An
 * archive is compressed, so its size says nothing about that. Owned by the control lane.
 */
final class RestoreMemory {
    private final long max;
    private long used;
    private final HeapAllowance allowance = new HeapAllowance(HeapPlan.RESTORES, () -> used);

    RestoreMemory(long max) {
        this.max = max;
    }

    Share newShare(HeapBudget budget) {
        allowance.countIn(budget);
        return new Share();
    }

    /** What one restore holds. */
    final class Share {
        private long held;

        /** Fails, and so ends the restore, unless {@code bytes} more are available. */
        void reserve(long bytes) {
            if (bytes > max - used || !allowance.allows(used + bytes)) {
                throw JetStreamError.STREAM_RESTORE.toException(
                        "the restores in progress need more than " + Math.min(max, allowance.room())
                                + " bytes of memory: restore one stream at a time, or give the server a larger heap");
            }
            used += bytes;
            held += bytes;
        }

        void release(long bytes) {
            used -= bytes;
            held -= bytes;
        }

        void releaseAll() {
            release(held);
        }
    }
}
