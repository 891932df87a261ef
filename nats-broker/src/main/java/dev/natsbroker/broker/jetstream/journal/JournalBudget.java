package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.ProcessMemory;
import dev.natsbroker.broker.runtime.SharedQuota;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The disk space and memory of all journals of a store. The {@link JournalOptions} size them together, however many lanes there are.
 *
 * <p>A <em>round</em> ends when the journals together have written as much as one file holds. Each that has a considerable part of it then ends its
 * file and begins a checkpoint, as a single journal does when its file is full. So streams get as many checkpoints as with one lane, and the files
 * and spares of a journal are as large as its part of the traffic. Thread-safe.
 */
public final class JournalBudget {
    /** Beyond this many bytes that wait in memory for their sync, publishers are slowed down. */
    private static final long UNFORCED_BYTES_MAX = 32 << 20;

    private static final long SPARE_BUFFER_BYTES = 16 << 20;

    /** The part of direct memory up to which several journals may keep more spare buffers than one. */
    private static final int SPARE_BUFFERS_PART = 8;

    /** The space of removed messages that is worth a checkpoint of its own, as a part of a journal file. */
    private static final int RECLAIM_PART = 8;

    /** The space of removed messages that busy streams may keep, as a part of a journal file. */
    private static final int EXCESS_PART = 2;

    /** How many chunks of zeros are preallocated. */
    static final int CHUNKS = 4;

    private final JournalOptions options;
    private final BlockBuffers buffers;
    private final AtomicReferenceArray<Runnable> roundListeners;
    private final AtomicLong bytesOfRound = new AtomicLong();
    private final SharedQuota unforced;
    private final SharedQuota reclaimable;
    private final SharedQuota excess;

    /** The budget of {@code journals} journals on {@code disk}. */
    public JournalBudget(Disk disk, JournalOptions options, int journals) {
        long spareBytes = journals == 1
                ? SPARE_BUFFER_BYTES
                : Math.max(SPARE_BUFFER_BYTES, ProcessMemory.directMax() / SPARE_BUFFERS_PART);
        this.options = options;
        this.buffers = new BlockBuffers(options, BlockFormat.pageBytes(disk), spareBytes);
        this.roundListeners = new AtomicReferenceArray<>(journals);
        this.unforced = new SharedQuota(journals);
        this.reclaimable = new SharedQuota(journals);
        this.excess = new SharedQuota(journals);
    }

    /** The share of a lane's journal. It replaces that of the lane's former journal. */
    Share shareOf(int lane) {
        return new Share(lane);
    }

    private int journals() {
        return roundListeners.length();
    }

    private void endRound(int exceptLane) {
        for (int lane = 0; lane < journals(); lane++) {
            Runnable listener = roundListeners.get(lane);
            if (listener != null && lane != exceptLane) {
                listener.run();
            }
        }
    }

    /** One journal's use of the budget. Owned by its lane. */
    final class Share {
        private final int lane;
        private volatile long unforcedBytes;
        private volatile long reclaimableBytes;
        private volatile long excessBytes;

        private Share(int lane) {
            this.lane = lane;
            unforced.count(lane, () -> unforcedBytes);
            reclaimable.count(lane, () -> reclaimableBytes);
            excess.count(lane, () -> excessBytes);
        }

        BlockBuffers buffers() {
            return buffers;
        }

        /** @param listener is called on the thread of the journal that ends the round */
        void atEndOfRound(Runnable listener) {
            roundListeners.set(lane, listener);
        }

        /** Counts the space that a block takes. A single journal needs no rounds, because its file fills up. */
        void placed(long bytes) {
            if (journals() > 1) {
                long total = bytesOfRound.addAndGet(bytes);
                if (total >= options.fileBytes() && bytesOfRound.compareAndSet(total, 0)) {
                    endRound(-1);
                }
            }
        }

        /** This journal alone has filled a file, which ends the round for the others. */
        void filledFile() {
            bytesOfRound.set(0);
            endRound(lane);
        }

        /** Whether a file that takes this much space may stay when a round ends. */
        boolean isSmall(long fileBytes) {
            return fileBytes <= options.fileBytes() / 2 / journals() + 2 * zerosAhead(0);
        }

        /** How much is preallocated after a file's first {@code usedBytes}: an even share at first, and all of it once the journal proves busy. */
        long zerosAhead(long usedBytes) {
            long most = (long) options.zeroChunkBytes() * CHUNKS;
            return Math.min(most, Math.max(most / journals(), usedBytes / CHUNKS));
        }

        /** How much of a file is worth keeping as a spare, after {@code usedBytes} of it were used. */
        long spareBytes(long usedBytes) {
            return journals() == 1 ? Long.MAX_VALUE : usedBytes + 2 * zerosAhead(usedBytes);
        }

        /** Reports how much waits in memory for its sync; returns whether that is too much. */
        boolean hasTooMuchUnforced(long bytes) {
            if (bytes != unforcedBytes) {
                unforcedBytes = bytes;
            }
            return unforced.isExceeded(lane, bytes, UNFORCED_BYTES_MAX);
        }

        /** Reports how much a checkpoint would free; returns whether that is worth one. */
        boolean isWorthReclaiming(long bytes) {
            boolean isWorth = bytes >= Math.max(1, reclaimable.allowedTo(lane, options.fileBytes() / RECLAIM_PART));
            reclaimableBytes = isWorth ? 0 : bytes;
            return isWorth;
        }

        /** See {@link JournaledAsset#limitExcess}. */
        boolean limitExcess(Collection<? extends JournaledAsset> assets) {
            long allowed = excess.allowedTo(lane, options.fileBytes() / EXCESS_PART);
            if (journals() > 1) {
                long bytes =
                        assets.stream().mapToLong(JournaledAsset::excessBytes).sum();
                excessBytes = Math.min(bytes, allowed);
            }
            return JournaledAsset.limitExcess(assets, allowed);
        }
    }
}
