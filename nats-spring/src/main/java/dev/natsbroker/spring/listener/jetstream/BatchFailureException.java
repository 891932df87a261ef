package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.transaction.TransactionOutcomes;
import java.util.Map;
import java.util.TreeMap;
import org.apiguardian.api.API;

/**
 * Thrown by a batch handler to report that specific messages failed, each with its own cause; the other messages succeeded. If
 * the handler's transaction is rolled back, it is called again with the other messages.
 *
 * @since 0.1.0
 */
public class BatchFailureException extends NatsException {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // a TreeMap
    private final Map<Integer, Throwable> failures;

    private volatile boolean leavesOthersUnhandled;

    /** Creates an exception with the failures by zero-based index in the batch. */
    public BatchFailureException(Map<Integer, ? extends Throwable> failures) {
        super(
                failures.size() + " messages of a batch failed",
                failures.values().iterator().next());
        this.failures = new TreeMap<>(failures);
        if (TransactionOutcomes.isActive()) {
            TransactionOutcomes.onCompletion(committed -> leavesOthersUnhandled = !committed);
        }
    }

    /**
     * Creates an exception for messages that have failed before any was handled, so that the handler is called again with the others.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static BatchFailureException beforeHandling(Map<Integer, ? extends Throwable> failures) {
        BatchFailureException exception = new BatchFailureException(failures);
        exception.leavesOthersUnhandled = true;
        return exception;
    }

    boolean leavesOthersUnhandled() {
        return leavesOthersUnhandled;
    }

    /** The failures by index in the batch. */
    public Map<Integer, Throwable> getFailures() {
        return failures;
    }
}
