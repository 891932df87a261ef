package dev.natsbroker.broker.mqtt.store;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Limits the open requests that all event loops send to JetStream for one account. The others wait in order. Thread-safe. */
public final class RequestWindow {

    /** Far below the limits of the API's queue and of a stream's Direct Gets, which thousands of reconnecting devices would exceed. */
    private static final int REQUESTS_MAX = 128;

    private record Turn(MqttLoop loop, Runnable send) {}

    private final Queue<Turn> waiting = new ConcurrentLinkedQueue<>();

    /** The open and the waiting requests. A turn is queued before it is counted, so whoever finds one counted can take one. */
    private final AtomicInteger requests = new AtomicInteger();

    /** Runs {@code send} on the loop when there is room; {@link #leave} must follow. Called on that loop. */
    void enter(MqttLoop loop, Runnable send) {
        waiting.add(new Turn(loop, send));
        if (requests.incrementAndGet() <= REQUESTS_MAX) {
            Turn next = waiting.remove();
            if (next.loop == loop) {
                next.send.run();
            } else {
                next.loop.execute(next.send);
            }
        }
    }

    void leave() {
        if (requests.decrementAndGet() >= REQUESTS_MAX) {
            Turn next = waiting.remove();
            next.loop.execute(next.send);
        }
    }
}
