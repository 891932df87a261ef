package dev.natsbroker.broker.vitals;

import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Tells a thread when a call that the page cache usually serves has waited for the device. Thread-safe. */
public final class DiskWaits {
    /** The page cache serves even a large call in less. */
    private static final long WAIT_NANOS_MIN = TimeUnit.MICROSECONDS.toNanos(500);

    private final LongSupplier nanoTime;
    private volatile LongConsumer listener = nanos -> {};

    DiskWaits(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** @param onWait gets the nanoseconds, on the thread that has waited */
    public void reportTo(LongConsumer onWait) {
        listener = onWait;
    }

    /** Returns the argument for {@link #end}. */
    long begin() {
        return nanoTime.getAsLong();
    }

    void end(long began) {
        long took = nanoTime.getAsLong() - began;
        if (took >= WAIT_NANOS_MIN) {
            listener.accept(took);
        }
    }
}
