package dev.natsbroker.broker.jetstream.engine;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The bound, in virtual time, within which all permitted work completes once the faults have ended. It begins when it is created. */
public final class Deadline {
    /** For mirrors and sources, whose links wait up to two minutes between their attempts. */
    public static final Duration WITH_COPIES = Duration.ofMinutes(3);

    /** For all else. A failed store waits up to 30 s between its attempts to recover. */
    public static final Duration USUAL = Duration.ofMinutes(1);

    private final Duration bound;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private final Runnable step;

    /** @param step lets time pass, and does what clients do meanwhile, but nothing that takes an operator */
    public Deadline(Duration bound, LongSupplier nanoTime, Runnable step) {
        this.bound = bound;
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.step = step;
    }

    /** Takes steps until the condition holds. */
    public void await(String what, BooleanSupplier condition) {
        await(() -> what, condition);
    }

    /** The same with a description that shows the state at the end. */
    public void await(Supplier<String> what, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            requireTime(what);
            step.run();
        }
        requireTime(what); // a condition that asks the servers takes time, too
    }

    private void requireTime(Supplier<String> what) {
        if (nanoTime.getAsLong() - startNanos > bound.toNanos()) {
            throw new AssertionError("Stuck: " + bound + " after the faults, still waiting for " + what.get());
        }
    }
}
