package dev.natsbroker.spring.cloud.stream.binding;

import java.util.ArrayList;
import java.util.List;

/**
 * Propagates the failure of an output binding to the input that is being handled on the same thread. The channels of a reactive function do
 * not propagate it, so the input would be acknowledged although its result was not published.
 */
public final class OutputFailures {

    private static final ThreadLocal<List<RuntimeException>> NOTED = new ThreadLocal<>();

    private OutputFailures() {}

    /** Runs {@code sending}, and then throws the first failure that was recorded meanwhile. */
    public static void rethrowFrom(Runnable sending) {
        List<RuntimeException> failures = new ArrayList<>(0);
        NOTED.set(failures);
        try {
            sending.run();
        } finally {
            NOTED.remove();
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }

    /** Records a failure. Returns false and does nothing unless this thread is inside {@link #rethrowFrom}. */
    public static boolean note(RuntimeException failure) {
        List<RuntimeException> failures = NOTED.get();
        return failures != null && failures.add(failure);
    }
}
