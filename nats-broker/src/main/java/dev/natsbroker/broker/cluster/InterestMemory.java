package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.runtime.HeapBudget;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the memory for the subscriptions that all other servers announce. At the limit, the connection that uses the most is closed: ignoring
 * subscriptions would lose messages silently, and the last connection to allocate is rarely the one that exhausted the memory. Thread-safe.
 */
final class InterestMemory {
    /** They may exceed the budget's limit by this part of it. */
    private static final int UNCOUNTED_PART = 3;

    private final long bytesMax;
    private final Object lock = new Object();
    private final Set<Share> holders = new LinkedHashSet<>();
    private final HeapBudget budget;
    private final HeapBudget.Share counted;
    private long total;

    InterestMemory(long bytesMax, HeapBudget budget) {
        this.bytesMax = bytesMax;
        this.budget = budget;
        this.counted = budget.newShare();
    }

    /** The budget counts them only up to its limit: its reserve is for this server's clients, whatever those of another server do. */
    private void add(long bytes) {
        total += bytes;
        counted.set(Math.min(total, counted.held() + Math.max(0, budget.limit() - budget.total())));
    }

    private boolean fits(long inheritedBytes) {
        long inheritedExcess = Math.min(inheritedBytes, Math.max(0, budget.total() - budget.limit()));
        return total <= bytesMax && total - counted.held() + inheritedExcess <= budget.limit() / UNCOUNTED_PART;
    }

    /** @param rejection closes the connection with this error; called on any thread */
    Share newShare(Consumer<String> rejection) {
        return new Share(rejection);
    }

    /** The memory that one connection uses. */
    final class Share {
        private final Consumer<String> rejection;
        private long held;
        private boolean isClosed;

        private Share(Consumer<String> rejection) {
            this.rejection = rejection;
        }

        /** Reserves {@code bytes} more; returns false if this connection is closed instead. */
        boolean reserve(int bytes) {
            return reserve(bytes, 0);
        }

        /** @param inheritedBytes the nodes that removed subscriptions have left to others, which would otherwise grow without a limit */
        boolean reserve(int bytes, long inheritedBytes) {
            Share largest;
            synchronized (lock) {
                if (isClosed) {
                    return false;
                }
                holders.add(this);
                held += bytes;
                add(bytes);
                if (fits(inheritedBytes)) {
                    return true;
                }
                // The largest share holds at least the new bytes, so closing one is enough. They are freed
                // immediately, or a second one would be closed meanwhile.
                largest = Collections.max(holders, Comparator.comparingLong(share -> share.held));
                largest.close();
            }
            largest.rejection.accept("Maximum Subscriptions Exceeded: remote subscriptions are limited to "
                    + (bytesMax >> 20) + " MB, or less if the heap has other uses, and this connection uses the most."
                    + " Subscribe to fewer subjects, or give the server that rejects them a larger heap (-Xmx)");
            return largest != this;
        }

        void release(int bytes) {
            synchronized (lock) {
                if (!isClosed) {
                    held -= bytes;
                    add(-bytes);
                }
            }
        }

        /** Releases all memory, and rejects further reservations. */
        void close() {
            synchronized (lock) {
                isClosed = true;
                holders.remove(this);
                add(-held);
                held = 0;
            }
        }
    }
}
