package dev.natsbroker.broker.cluster;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Bounds the memory for the subscriptions that all other servers announce. When it is full, the connection that holds the most ends: ignoring
 * some subscriptions would lose messages silently, and the one that asks last is seldom the one that has filled it. Thread-safe.
 */
final class InterestMemory {
    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Set<Share> holders = new LinkedHashSet<>();
    private long total;

    InterestMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** @param refusal ends the connection with this error; called on any thread */
    Share newShare(Consumer<String> refusal) {
        return new Share(refusal);
    }

    /** What one connection holds. */
    final class Share {
        private final Consumer<String> refusal;
        private long held;
        private boolean isClosed;

        private Share(Consumer<String> refusal) {
            this.refusal = refusal;
        }

        /** Takes {@code bytes} more; returns false if this connection ends instead. */
        boolean reserve(int bytes) {
            Share largest;
            lock.lock();
            try {
                if (isClosed) {
                    return false;
                }
                holders.add(this);
                held += bytes;
                total += bytes;
                if (total <= bytesMax) {
                    return true;
                }
                // It holds at least the new bytes, so one is enough. They count as free at once, or a second one would
                // end meanwhile.
                largest = Collections.max(holders, Comparator.comparingLong(share -> share.held));
                largest.close();
            } finally {
                lock.unlock();
            }
            largest.refusal.accept("Maximum Subscriptions Exceeded: those of all other servers may take "
                    + (bytesMax >> 20) + " MB, half of the heap, and this connection has the most."
                    + " Subscribe to fewer subjects, or give the server that refuses them a larger heap (-Xmx)");
            return largest != this;
        }

        void release(int bytes) {
            lock.lock();
            try {
                if (!isClosed) {
                    held -= bytes;
                    total -= bytes;
                }
            } finally {
                lock.unlock();
            }
        }

        /** Gives everything back, and takes nothing any more. */
        void close() {
            lock.lock();
            try {
                isClosed = true;
                holders.remove(this);
                total -= held;
                held = 0;
            } finally {
                lock.unlock();
            }
        }
    }
}
