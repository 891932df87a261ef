package dev.natsbroker.spring.listener.jetstream;

import java.util.Map;
import org.apiguardian.api.API;

/**
 * Thrown by a batch handler that stops at its first failure. The messages before that have succeeded, and the handler is called again with those
 * behind it. It also gets the earlier ones again if a rollback may have undone them.
 *
 * @since 0.6.0
 */
public class BatchStoppedException extends BatchFailureException {
    private static final long serialVersionUID = 1L;

    private final int index;

    /** Creates an exception for the message with this zero-based index in the batch. */
    public BatchStoppedException(int index, Throwable cause) {
        super(Map.of(index, cause));
        this.index = index;
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    @Override
    public int countHandled(int size) {
        return Math.min(index + 1, super.countHandled(size));
    }
}
