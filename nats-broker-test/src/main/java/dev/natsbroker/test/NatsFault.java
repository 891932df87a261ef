package dev.natsbroker.test;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * A fault injected by a test; closing it releases the fault. Thread-safe.
 *
 * @since 0.1.0
 */
public final class NatsFault implements AutoCloseable {
    private final String what;
    private final IntSupplier hits;
    private final Consumer<NatsFault> mend;
    private final AtomicBoolean released = new AtomicBoolean();

    NatsFault(String what, IntSupplier hits, Consumer<NatsFault> mend) {
        this.what = what;
        this.hits = hits;
        this.mend = mend;
    }

    /**
     * Number of times the fault has taken effect: acknowledgements dropped, responses withheld or connections rejected. Always 0 for subject,
     * server and link faults.
     */
    public int hits() {
        return hits.getAsInt();
    }

    /** Releases the fault: withheld data is sent, and rejected operations are allowed again. Returns once that has taken effect. Idempotent. */
    public void release() {
        if (!released.getAndSet(true)) {
            mend.accept(this);
        }
    }

    /** Equivalent to {@link #release()}. */
    @Override
    public void close() {
        release();
    }

    @Override
    public String toString() {
        return what + (released.get() ? " (released)" : "");
    }
}
