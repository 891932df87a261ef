package dev.natsbroker.broker.runtime;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** How tests wait in real time: for a condition, never for a time to pass, and all with one limit. */
public final class Await {

    /** Only a test that fails waits so long, so it can be generous enough for a machine that is busy with other things. */
    public static final Duration LIMIT = Duration.ofSeconds(60);

    /** The limit for libraries that take a number. */
    public static final int LIMIT_MILLIS = (int) LIMIT.toMillis();

    private static final long FIRST_PAUSE_NANOS = 100_000;
    private static final long LONGEST_PAUSE_NANOS = 20_000_000;

    private Await() {}

    /** Asks {@code condition} again and again until it holds; for what another thread does and tells nobody about. */
    public static void until(String what, BooleanSupplier condition) {
        until(() -> what, condition);
    }

    /** The result of the first call that does not throw, as for an application that tries again. */
    public static <T> T success(Supplier<String> what, Callable<T> call) {
        AtomicReference<T> result = new AtomicReference<>();
        AtomicReference<Exception> failure = new AtomicReference<>();
        until(() -> what.get() + "\nThe last failure: " + failure.get(), () -> {
            try {
                result.set(call.call());
                return true;
            } catch (Exception e) {
                failure.set(e);
                return false;
            }
        });
        return result.get();
    }

    /** Like {@link #until(String, BooleanSupplier)}, with a description that is made when the limit is reached. */
    public static void until(Supplier<String> what, BooleanSupplier condition) {
        long start = System.nanoTime();
        long pause = FIRST_PAUSE_NANOS;
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > LIMIT.toNanos()) {
                throw new AssertionError("Not within " + LIMIT.toSeconds() + " s: " + what.get());
            }
            LockSupport.parkNanos(pause);
            pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
        }
    }
}
