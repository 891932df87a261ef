package dev.natsbroker.spring.outbox;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** Tells the relay that there may be work. Signals that arrive while it is busy count as one. Thread-safe. */
final class Wakeup {
    private final BlockingQueue<Boolean> signal = new ArrayBlockingQueue<>(1);

    void signal() {
        signal.offer(true);
    }

    void await(Duration limit) throws InterruptedException {
        signal.poll(limit.toNanos(), TimeUnit.NANOSECONDS);
    }
}
