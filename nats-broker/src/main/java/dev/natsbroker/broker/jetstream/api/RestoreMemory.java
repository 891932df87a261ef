package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.JetStreamError;

/**
 * The heap that all restores of a server may hold together: chunks and messages that are not written yet, and consumers until the end. An
 * archive is compressed, so its size says nothing about that. Owned by the control lane.
 */
final class RestoreMemory {
    private final long max;
    private long used;

    RestoreMemory(long max) {
        this.max = max;
    }

    /** What one restore holds. */
    final class Share {
        private long held;

        /** Fails, and so ends the restore, unless {@code bytes} more are available. */
        void reserve(long bytes) {
            if (bytes > max - used) {
                throw JetStreamError.STREAM_RESTORE.toException("the restores in progress need more than " + max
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
