package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.transaction.TransactionOutcomes;
import dev.natsbroker.spring.transaction.TransactionWatch;
import java.util.Map;
import java.util.TreeMap;
import org.apiguardian.api.API;

/**
 * Thrown by a batch handler to report that specific messages failed, each with its own cause; the other messages succeeded. If
 * any transaction was rolled back during the call, the handler is called again with the others, unless {@link #othersCommitted} is set. Code that
 * stops at its first failure throws a {@link BatchStoppedException} instead.
 *
 * @since 0.1.0
 */
public class BatchFailureException extends NatsException {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // a TreeMap
    private final Map<Integer, Throwable> failures;

    private volatile boolean leavesOthersUnhandled;
    private volatile boolean areOthersCommitted;

    /** Creates an exception with the failures by zero-based index in the batch. */
    public BatchFailureException(Map<Integer, ? extends Throwable> failures) {
        super(
                failures.size() + " messages of a batch failed",
                failures.values().iterator().next());
        this.failures = new TreeMap<>(failures);
        if (TransactionOutcomes.isActive()) {
            TransactionOutcomes.onCompletion(committed -> {
                if (!committed) {
                    leavesOthersUnhandled = true;
                }
            });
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

    /**
     * Says that the messages which have succeeded are committed, as they are in code with a transaction for each message. They are then acknowledged
     * in spite of a rollback, unless that is of the listener method's own transaction, or of the one in which this exception was created.
     *
     * @return this exception
     * @since 0.6.0
     */
    public BatchFailureException othersCommitted() {
        areOthersCommitted = true;
        return this;
    }

    /** How many messages from the start of the batch are done with, unless they are named. */
    int countHandled(int size, TransactionWatch transactions) {
        boolean isUndone = areOthersCommitted ? transactions.isOwnRolledBack() : transactions.mayHaveRolledBack();
        return leavesOthersUnhandled || isUndone ? 0 : size;
    }

    /** The failures by index in the batch. */
    public Map<Integer, Throwable> getFailures() {
        return failures;
    }
}
