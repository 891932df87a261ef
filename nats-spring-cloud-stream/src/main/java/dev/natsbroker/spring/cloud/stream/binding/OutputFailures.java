package dev.natsbroker.spring.cloud.stream.binding;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Propagates the failure of an output binding to the input that is being handled on the same thread. The channels of a reactive function do
 * not propagate it, so the input would be acknowledged although its result was not published.
 */
public final class OutputFailures {

    private static final ScopedValue<AtomicReference<@Nullable RuntimeException>> FIRST = ScopedValue.newInstance();

    private OutputFailures() {}

    /** Runs {@code sending}, and then throws the first failure that was recorded meanwhile. */
    public static void rethrowFrom(Runnable sending) {
        AtomicReference<@Nullable RuntimeException> first = new AtomicReference<>();
        ScopedValue.where(FIRST, first).run(sending);
        RuntimeException failure = first.get();
        if (failure != null) {
            throw failure;
        }
    }

    /** Records a failure. Returns false and does nothing unless this thread is inside {@link #rethrowFrom}. */
    public static boolean note(RuntimeException failure) {
        if (!FIRST.isBound()) {
            return false;
        }
        FIRST.get().compareAndSet(null, failure);
        return true;
    }
}
