package dev.natsbroker.spring.bucket;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apiguardian.api.API;

/**
 * Counts the consumers of a connection that will soon be removed, for each bucket. A call that a server refuses at its limit of consumers waits
 * for one of them. The limit is not known here, and other clients use it too. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ConsumerPlaces {
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<ByteTurns.Party, Bucket> buckets = new HashMap<>();

    private final class Bucket {
        final Condition changed = lock.newCondition();
        int held;
        int waiting;
        long freed;
    }

    ConsumerPlaces() {}

    /** Counts a consumer from before it is requested. The place has to be ended once, by one of its methods. */
    Place take(ByteTurns.Party party) {
        lock.lock();
        try {
            Bucket bucket = buckets.computeIfAbsent(party, any -> new Bucket());
            bucket.held++;
            return new Place(party, bucket);
        } finally {
            lock.unlock();
        }
    }

    /** The number of calls that wait for a place. */
    public int waiting() {
        lock.lock();
        try {
            return buckets.values().stream().mapToInt(bucket -> bucket.waiting).sum();
        } finally {
            lock.unlock();
        }
    }

    final class Place {
        private final ByteTurns.Party party;
        private final Bucket bucket;
        private final long freedBefore;

        private Place(ByteTurns.Party party, Bucket bucket) {
            this.party = party;
            this.bucket = bucket;
            this.freedBefore = bucket.freed;
        }

        /** @param isFree whether the server has removed the consumer */
        void end(boolean isFree) {
            lock.lock();
            try {
                bucket.freed += isFree ? 1 : 0;
                if (--bucket.held == 0) {
                    bucket.changed.signalAll();
                } else if (isFree) {
                    bucket.changed.signal();
                }
                forgetIfIdle();
            } finally {
                lock.unlock();
            }
        }

        /** Ends the place of a refused consumer, and blocks until another is free; false if none will be. */
        boolean awaitAnother() throws InterruptedException {
            lock.lock();
            try {
                bucket.waiting++;
                end(false);
                while (bucket.freed == freedBefore && bucket.held > 0) {
                    bucket.changed.await();
                }
                return bucket.freed != freedBefore;
            } finally {
                bucket.waiting--;
                forgetIfIdle();
                lock.unlock();
            }
        }

        private void forgetIfIdle() {
            if (bucket.held == 0 && bucket.waiting == 0) {
                buckets.remove(party);
            }
        }
    }
}
