package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.core.CallPublishes;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The calls of one worker that have returned, and whose deliveries wait for the outcomes of their asynchronous publishes. Thread-safe. */
final class PublishingCalls {
    private final Map<CallPublishes, List<Delivery>> waiting = new HashMap<>();

    private volatile boolean isAbandoned;

    /** @param settlement gets the deliveries and the failure, on the thread of the last outcome */
    void add(
            CallPublishes publishes,
            List<Delivery> deliveries,
            BiConsumer<List<Delivery>, @Nullable Throwable> settlement) {
        synchronized (this) {
            waiting.put(publishes, deliveries);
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

    private synchronized void remove(CallPublishes publishes) {
        waiting.remove(publishes);
        if (waiting.isEmpty()) {
            notifyAll();
        }
    }

    synchronized List<Delivery> deliveries() {
        return waiting.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the deliveries that still wait, which the caller then settles. */
    List<Delivery> abandon() {
        isAbandoned = true;
        return deliveries();
    }

    synchronized void awaitAll() throws InterruptedException {
        while (!waiting.isEmpty()) {
            wait();
        }
    }
}
