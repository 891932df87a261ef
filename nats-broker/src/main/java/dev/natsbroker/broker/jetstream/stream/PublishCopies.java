package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.message.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;

/** Pairs the publishes that a leader inherits with the copies that it has received itself, whichever comes first. Owned by the lane. */
final class PublishCopies {
    /** By the digest of the content: how many more were inherited than received. */
    private final Map<UUID, Integer> surplus = new HashMap<>();

    private final Semaphore budget;
    private int permits;

    /** @param budget how many received publishes the server may remember; one beyond that can be stored twice */
    PublishCopies(Semaphore budget) {
        this.budget = budget;
    }

    /** Returns whether an inherited publish is the first of its pair. */
    boolean inherit(Message message) {
        int sum = add(HeldPublish.digestOf(message), 1);
        if (sum == 0) {
            permits--;
            budget.release();
        }
        return sum > 0;
    }

    /** Returns whether a received publish is the first of its pair. One with a reply subject is never inherited after its own copy. */
    boolean receive(Message message) {
        if (message.hasReply() && surplus.isEmpty()) {
            return true;
        }
        UUID digest = HeldPublish.digestOf(message);
        if (!surplus.containsKey(digest)) {
            if (message.hasReply() || !budget.tryAcquire()) {
                return true;
            }
            permits++;
        }
        return add(digest, -1) < 0;
    }

    private int add(UUID digest, int count) {
        int sum = surplus.merge(digest, count, Integer::sum);
        if (sum == 0) {
            surplus.remove(digest);
        }
        return sum;
    }

    void close() {
        budget.release(permits);
    }
}
