package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.transaction.TransactionOutcomes;
import dev.natsbroker.spring.transaction.TransactionWatch;
import java.util.Map;
import java.util.TreeMap;
import org.apiguardian.api.API;

/**
 * Thrown by a batch handler to report that specific messages failed, each with its own cause; the other messages succeeded. After a rollback
 * during the call, the handler is called again with the other messages, unless it says {@link #othersCommitted()}. Code that stops at its first
 * failure throws a {@link BatchStoppedException} instead.
 *
 * @since 0.1.0
 */
public class BatchFailureException extends NatsException {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // a TreeMap
    private final Map<Integer, Throwable> failures;

    private volatile boolean leavesOthersUnhandled;
    private volatile boolean isRolledBack;
    private volatile boolean areOthersCommitted;

    /** Creates an exception with the failures by zero-based index in the batch. */
    public BatchFailureException(Map<Integer, ? extends Throwable> failures) {
        super(
                failures.size() + " messages of a batch failed",
                failures.values().iterator().next());
        this.failures = new TreeMap<>(failures);
        if (TransactionOutcomes.isActive()) {
            TransactionOutcomes.onCompletion(committed -> isRolledBack = !committed);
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
     * Says that the work of the successful messages is committed, or needs no transaction. They are then acknowledged despite a rollback, except for
     * a rollback of the listener method's own transaction, or of the transaction in which this exception was created.
     *
     * @return this exception
     * @since 0.6.0
     */
    public BatchFailureException othersCommitted() {
        areOthersCommitted = true;
        return this;
    }

    /**
     * How many messages from the start of the batch the handler has tried, including the failed ones.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public int countHandled(int size) {
        return leavesOthersUnhandled ? 0 : size;
    }

    /**
     * Whether the transaction around the batch was rolled back.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public boolean isUndone(TransactionWatch transactions) {
        return isRolledBack || transactions.isOwnRolledBack();
    }

    /**
     * Whether any other rollback may have undone the work of a successful message.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public boolean isInDoubt(TransactionWatch transactions) {
        return !areOthersCommitted && transactions.mayHaveRolledBack();
    }

    /** The failures by index in the batch. */
    public Map<Integer, Throwable> getFailures() {
        return failures;
    }
}
