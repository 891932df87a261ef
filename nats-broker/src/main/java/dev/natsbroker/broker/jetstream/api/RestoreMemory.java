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
    private final SharedLimit ofAccounts;
    private long used;
    private final HeapAllowance allowance = new HeapAllowance(HeapPlan.RESTORES, () -> used);

    RestoreMemory(long max) {
        this.max = max;
        this.ofAccounts = new SharedLimit(max);
    }

    Share newShare(String account, HeapBudget budget) {
        allowance.countIn(budget);
        return new Share(account);
    }

    /** What one restore holds. */
    final class Share {
        private final String account;
        private long held;

        private Share(String account) {
            this.account = account;
        }

        /** Fails, and so ends the restore, unless {@code bytes} more are available. */
        void reserve(long bytes) {
            boolean fits = bytes <= max - used && allowance.allows(used + bytes);
            if (!fits && !fitsReserve(bytes)) {
                throw JetStreamError.STREAM_RESTORE.toException(
                        "the restores in progress need more than " + Math.min(max, allowance.room())
                                + " bytes of memory: restore one stream at a time, or give the server a larger heap");
            }
            used += bytes;
            held += bytes;
            ofAccounts.add(account, bytes);
        }

        /** A restore lasts as long as its sender goes on, so without the reserve one account could prevent the restores of all others. */
        private boolean fitsReserve(long bytes) {
            return bytes <= max
                    && SharedLimit.isInReserve(
                            Math.min(max, allowance.room()), used, ofAccounts.usedBy(account), bytes);
        }

        void release(long bytes) {
            used -= bytes;
            held -= bytes;
            ofAccounts.add(account, -bytes);
        }

        void releaseAll() {
            release(held);
        }
    }
}
