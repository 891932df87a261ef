package dev.natsbroker.spring.listener.jetstream.handling;

import dev.natsbroker.spring.support.converter.SchemaWait;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of a message after its call. A listener acknowledges only on {@link #ACKNOWLEDGE}, so all that puts a call in doubt must reach
 * {@link #of} as its failure:
 *
 * <ul>
 *   <li>an exception of the method, of its advice, or of its asynchronous result;
 *   <li>an interrupt or a timeout, whatever the method has made of it ({@link Interrupts});
 *   <li>a rollback of the method's transaction, of its inbox, or of the transaction in which it has called {@code ack};
 *   <li>a result that its stream has not acknowledged;
 *   <li>in a batch: being named as failed, or not being reached by the calls that follow a rollback.
 * </ul>
 */
public enum Settlement {
    /** The method has finished, and its results have arrived. */
    ACKNOWLEDGE,
    /** The server delivers it again at once, and no attempt is counted. */
    GIVE_BACK,
    /** The next start of an ordered listener begins with it. */
    LEAVE_FOR_NEXT_START,
    /** The error handler decides. A message that becomes a dead letter is terminated when a stream has stored that. */
    HANDLE_FAILURE;

    /** How far the listener's stop has come. */
    public enum Stop {
        NOT_BEGUN,
        /** It receives no more messages, and waits for the running calls. */
        WAITING,
        /** Its time is up, and it has interrupted them. */
        INTERRUPTING
    }

    /**
     * Decides.
     *
     * @param failure null only if the call is known to have finished
     * @param isOrdered whether the consumer is an ordered one, whose position the listener keeps
     * @param canGoBack whether the server would deliver the message again
     */
    public static Settlement of(@Nullable Throwable failure, Stop stop, boolean isOrdered, boolean canGoBack) {
        if (failure == null) {
            return ACKNOWLEDGE;
        }
        // Interrupted code rarely throws an InterruptedException, so the type of the failure says nothing.
        boolean isInterrupted = stop == Stop.INTERRUPTING;
        if (isOrdered && (isInterrupted || (stop == Stop.WAITING && SchemaWait.isIncoming(failure)))) {
            return LEAVE_FOR_NEXT_START;
        }
        return isInterrupted && canGoBack ? GIVE_BACK : HANDLE_FAILURE;
    }
}
