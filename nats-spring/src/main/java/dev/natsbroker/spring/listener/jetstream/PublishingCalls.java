package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.core.CallPublishes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The calls of one worker that have returned, and whose deliveries wait for the outcomes of their asynchronous publishes. Thread-safe. */
final class PublishingCalls {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition idle = lock.newCondition();
    private final Map<CallPublishes, List<ListenerDelivery>> waiting = new HashMap<>();

    private volatile boolean isAbandoned;

    /** @param settlement gets the deliveries and the failure, on the thread of the last outcome */
    void add(
            CallPublishes publishes,
            List<ListenerDelivery> deliveries,
            BiConsumer<List<ListenerDelivery>, @Nullable Throwable> settlement) {
        lock.lock();
        try {
            waiting.put(publishes, deliveries);
        } finally {
            lock.unlock();
        }
        publishes.whenFinished(() -> {
            try {
                if (!isAbandoned) {
                    settlement.accept(deliveries, publishes.failure());
                }
            } finally {
                remove(publishes);
            }
        });
    }

    private void remove(CallPublishes publishes) {
        lock.lock();
        try {
            waiting.remove(publishes);
            if (waiting.isEmpty()) {
                idle.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    List<ListenerDelivery> deliveries() {
        lock.lock();
        try {
            List<ListenerDelivery> all = new ArrayList<>();
            waiting.values().forEach(all::addAll);
            return all;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the deliveries that still wait, which the caller then settles. */
    List<ListenerDelivery> abandon() {
        isAbandoned = true;
        return deliveries();
    }

    void awaitAll() throws InterruptedException {
        lock.lock();
        try {
            while (!waiting.isEmpty()) {
                idle.await();
            }
        } finally {
            lock.unlock();
        }
    }
}
