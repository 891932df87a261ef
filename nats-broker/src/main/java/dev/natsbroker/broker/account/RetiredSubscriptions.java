package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Subscription;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The closed subscriptions of other servers that are still in an index, in any account. The heap budget no longer counts them, so that their
 * clients can subscribe here at once. One read adds more subscriptions than one step removes, so whoever adds one first {@linkplain #makeRoom makes
 * room} for it. Thread-safe.
 */
public final class RetiredSubscriptions {
    private record Retired(Interest interest, Subscription subscription) {}

    private final Queue<Retired> waiting = new ConcurrentLinkedQueue<>();

    /** Closes a subscription, so that publishers skip it, and leaves its removal for later. */
    public void add(Interest interest, Subscription subscription) {
        subscription.close();
        waiting.add(new Retired(interest, subscription));
    }

    /** Removes subscriptions that hold at least {@code bytes}, or all. */
    public void makeRoom(int bytes) {
        for (int missing = bytes; missing > 0 && !waiting.isEmpty(); ) {
            missing -= removeOldest();
        }
    }

    /** Removes up to {@code count} subscriptions; returns whether any remain. */
    public boolean remove(int count) {
        for (int i = 0; i < count && !waiting.isEmpty(); i++) {
            removeOldest();
        }
        return !waiting.isEmpty();
    }

    /** Returns the heap that it has held; 0 if another thread has taken the last one. */
    private int removeOldest() {
        Retired oldest = waiting.poll();
        if (oldest == null) {
            return 0;
        }
        oldest.interest().remove(oldest.subscription());
        return oldest.subscription().heapBytes();
    }
}
