package dev.natsbroker.spring.cloud.stream.binding;

import java.util.ArrayList;
import java.util.List;

/**
 * Brings the failure of an output binding to the input that is being handled on the same thread. The channels of a reactive function do not, and
 * the input would be acknowledged without its result.
 */
public final class OutputFailures {

    private static final ThreadLocal<List<RuntimeException>> NOTED = new ThreadLocal<>();

    private OutputFailures() {}

    /** Runs {@code sending}, and then throws the first failure that was noted meanwhile. */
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

    /** Returns false, and does nothing, unless this thread is within {@link #rethrowFrom}. */
    public static boolean note(RuntimeException failure) {
        List<RuntimeException> failures = NOTED.get();
        return failures != null && failures.add(failure);
    }
}
