package dev.natsbroker.spring.listener.jetstream.source;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Divides a listener's capacity among the pull requests to its partitions.
 *
 * <p>A request for one message may wait at the server and reserves nothing, so an idle partition takes nothing from the others, and the listener holds at
 * most one message for each further partition beyond its prefetch. Larger requests reserve their places, expire soon, and are granted in the order in which
 * they were wanted. A partition asks for twice as much after a request that was filled, and for less after one that was not.
 *
 * <p>Thread-safe. No source is called under the lock.
 */
public final class PullShares {
    /** Half of the server's default max ack pending. */
    private static final int USUAL_REQUEST = 500;

    private final Capacity capacity;
    private final Object lock = new Object();
    private final Set<Share> waiting = new LinkedHashSet<>();
    private final AtomicInteger reserved = new AtomicInteger();

    /** The first that waits, so that a worker needs no lock to see that nothing is due. */
    private volatile @Nullable Share first;

    public PullShares(Capacity capacity) {
        this.capacity = capacity;
    }

    /**
     * @param pull makes the source {@linkplain Share#take take} places or {@linkplain Share#leave leave}
     * @param maxAckPending that of the partition's consumer; not positive for no limit
     */
    Share newShare(Runnable pull, long maxAckPending) {
        return new Share(pull, maxAckPending > 0 ? maxAckPending : Long.MAX_VALUE);
    }

    /** Lets the partitions pull for which there is room now. The caller must not hold the lock of a source. */
    public void serve() {
        for (Share next = first; next != null && isDue(next); next = first) {
            next.pull.run();
        }
    }

    private boolean isDue(Share share) {
        int available = capacity.free() - reserved.get();
        return available >= Math.min(share.wanted, capacity.threshold()) || capacity.isNeededByHandlers(available);
    }

    /** The part of one source, whose lock guards it. It has one request at a time. */
    final class Share {
        private final Runnable pull;
        private final long maxAckPending;
        private volatile int wanted = 1;
        private int requested;
        private int received;
        private int places;

        private Share(Runnable pull, long maxAckPending) {
            this.pull = pull;
            this.maxAckPending = maxAckPending;
        }

        /**
         * Reserves the places for a request, and returns how many; 0 if the source must wait to be called.
         *
         * @param cannotWait whether others wait for this source, which then gets one message ahead of its turn
         */
        int take(boolean cannotWait) {
            synchronized (lock) {
                int batch = 0;
                if ((first == null || first == this) && isDue(this)) {
                    batch = Math.min(wanted, capacity.free() - reserved.get());
                } else if ((wanted == 1 || cannotWait) && capacity.free() > 0) {
                    batch = 1;
                }
                reserveFor(batch);
                setWaiting(batch <= 0);
                return batch;
            }
        }

        /** Gives up its position among those that wait. */
        void leave() {
            synchronized (lock) {
                setWaiting(false);
            }
        }

        private void setWaiting(boolean isWaiting) {
            if (isWaiting ? waiting.add(this) : waiting.remove(this)) {
                first = waiting.isEmpty() ? null : waiting.iterator().next();
            }
        }

        /** Notes what was really requested after {@link #take}, which may be less or nothing. */
        void requested(int batch) {
            requested = batch;
            received = 0;
            reserveFor(batch);
        }

        void received(int count) {
            received += count;
            reserveFor(Math.min(places + 1, requested - received));
        }

        /** Frees the places of a request that may never end. */
        void lapse() {
            reserveFor(0);
        }

        void endRequest() {
            if (requested > 0) {
                long next = received >= requested ? Math.max(wanted, 2L * requested) : Math.max(received, wanted / 4);
                wanted = (int) Math.max(1, Math.min(next, requestMax()));
            }
            requested(0);
        }

        /** A larger request would wait for acks, or for one server, with places that the other partitions could have filled. */
        private long requestMax() {
            int max = capacity.limit();
            return Math.min(max, Math.max(USUAL_REQUEST, Math.min(maxAckPending / 2, max / 4)));
        }

        private void reserveFor(int outstanding) {
            int now = Math.max(0, outstanding - 1);
            if (now != places) {
                reserved.addAndGet(now - places);
                places = now;
            }
        }
    }
}
