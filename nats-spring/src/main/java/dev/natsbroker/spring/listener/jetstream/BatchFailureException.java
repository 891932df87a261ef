package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.transaction.OtherThreads;
import dev.natsbroker.spring.transaction.TransactionOutcomes;
import dev.natsbroker.spring.transaction.TransactionWatch;
import java.util.Map;
import java.util.TreeMap;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a batch handler to report that specific messages failed, each with its own cause; the other messages succeeded. The handler is
 * called again with them if the call's own transaction was rolled back, or if it had a rollback and fewer commits than those messages. Code that
 * stops at its first failure throws a {@link BatchStoppedException} instead.
 *
 * @since 0.1.0
 */
public class BatchFailureException extends NatsException {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // a TreeMap
    private final Map<Integer, Throwable> failures;

    private final transient OtherThreads sinceThrown = OtherThreads.fromNow();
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
     * Says that the messages which have succeeded are committed, for code that has fewer transactions than messages. They are then acknowledged
     * in spite of a rollback, unless that is of the listener method's own transaction, or of the one in which this exception was created.
     *
     * @return this exception
     * @since 0.6.0
     */
    public BatchFailureException othersCommitted() {
        areOthersCommitted = true;
        return this;
    }

    /** How many messages from the start of the batch it calls done, unless they are named. */
    int countHandled(int size) {
        return leavesOthersUnhandled ? 0 : size;
    }

    /** Why that is not believed; null if it is. */
    @Nullable
    String doubt(int size, TransactionWatch transactions) {
        int handled = countHandled(size);
        int done = handled
                - (int) failures.keySet().stream()
                        .filter(index -> index < handled)
                        .count();
        if (isRolledBack || transactions.isOwnRolledBack()) {
            return "its transaction was rolled back";
        }
        return !areOthersCommitted && transactions.contradicts(done, this, failures.values(), sinceThrown)
                ? "it had a rollback, and fewer commits than those " + done
                        + " messages; if they are committed, say so by othersCommitted()"
                : null;
    }

    /** The failures by index in the batch. */
    public Map<Integer, Throwable> getFailures() {
        return failures;
    }
}
