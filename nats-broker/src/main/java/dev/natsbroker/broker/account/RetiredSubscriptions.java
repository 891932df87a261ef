package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The closed subscriptions of other servers that are still in an index, in any account. The heap budget no longer counts them, so that their
 * clients can subscribe here at once. One read adds more subscriptions than one step removes, so whoever adds one also {@linkplain #makeRoom makes
 * room} for it. Thread-safe.
 */
public final class RetiredSubscriptions {
    private final HeapBudget heap;
    private final Queue<Removal> removals = new ConcurrentLinkedQueue<>();
    private final AtomicLong heldBytes = new AtomicLong();

    RetiredSubscriptions(HeapBudget heap) {
        this.heap = heap;
    }

    /** Begins a removal from {@code interest}. The caller takes its {@linkplain Removal#step steps} until it is done. */
    public Removal begin(Interest interest) {
        Removal removal = new Removal(interest);
        removals.add(removal);
        return removal;
    }

    /** Removes subscriptions that hold {@code bytes}, but only if the budget has no room for them: this may wait for another account's lock. */
    public void makeRoom(int bytes) {
        long held = heldBytes.get();
        if (held == 0 || heap.total() + held <= heap.limit()) {
            return;
        }
        int missing = bytes;
        for (Removal removal : removals) {
            while (missing > 0 && !removal.waiting.isEmpty()) {
                missing -= removal.removeOne();
            }
            if (missing <= 0) {
                return;
            }
        }
    }

    /** The subscriptions that end together. Each removal has its own steps, so that a small one does not wait for a large one. */
    public final class Removal {
        private final Interest interest;
        private final Queue<Subscription> waiting = new ConcurrentLinkedQueue<>();

        private Removal(Interest interest) {
            this.interest = interest;
        }

        /** Closes a subscription, so that publishers skip it. Only before the first step. */
        public void add(Subscription subscription) {
            subscription.close();
            heldBytes.addAndGet(subscription.heapBytes());
            waiting.add(subscription);
        }

        /** Removes up to {@code count} subscriptions; returns whether any remain. */
        public boolean step(int count) {
            for (int i = 0; i < count && !waiting.isEmpty(); i++) {
                removeOne();
            }
            if (waiting.isEmpty()) {
                removals.remove(this);
                return false;
            }
            return true;
        }

        /** Returns the heap that it has held; 0 if another thread has taken the last one. */
        private int removeOne() {
            Subscription next = waiting.poll();
            if (next == null) {
                return 0;
            }
            interest.remove(next);
            heldBytes.addAndGet(-next.heapBytes());
            return next.heapBytes();
        }
    }
}
