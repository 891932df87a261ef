package dev.natsbroker.spring.listener;

import java.util.concurrent.atomic.LongAdder;
import org.apiguardian.api.API;

/**
 * Counts the messages of one container. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ListenerCounters {
    private final LongAdder received = new LongAdder();
    private final LongAdder processed = new LongAdder();
    private final LongAdder failed = new LongAdder();

    /** Counts a received message, which is now in flight. */
    public void countReceived() {
        received.increment();
    }

    /** The same for several. */
    public void countReceived(int messages) {
        received.add(messages);
    }

    /** The handler succeeded; the message is no longer in flight. */
    public void countProcessed() {
        processed.increment();
    }

    /** The same for several. */
    public void countProcessed(int messages) {
        processed.add(messages);
    }

    /** The handler failed; the message is no longer in flight. */
    public void countFailed() {
        failed.increment();
    }

    /** Messages received. */
    public long received() {
        return received.sum();
    }

    /** Messages whose handler succeeded. */
    public long processed() {
        return processed.sum();
    }

    /** Messages whose handler failed. */
    public long failed() {
        return failed.sum();
    }

    /** Messages being handled. */
    public long inFlight() {
        // Read the completed count first: in the opposite order, a message processed in between would make the result
        // negative.
        long ended = processed.sum() + failed.sum();
        return Math.max(0, received.sum() - ended);
    }
}
