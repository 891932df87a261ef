package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Thrown by a batch handler to report that specific messages failed, each with its own cause; the other messages succeeded.
 *
 * @since 0.1.0
 */
public class BatchFailureException extends NatsException {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // a TreeMap
    private final Map<Integer, Throwable> failures;

    /** Creates an exception with the failures by zero-based index in the batch. */
    public BatchFailureException(Map<Integer, ? extends Throwable> failures) {
        super(
                failures.size() + " messages of a batch failed",
                failures.values().iterator().next());
        this.failures = new TreeMap<>(failures);
    }

    /** The failures by index in the batch. */
    public Map<Integer, Throwable> getFailures() {
        return failures;
    }
}
