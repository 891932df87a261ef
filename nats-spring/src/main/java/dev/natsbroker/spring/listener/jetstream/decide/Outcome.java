package dev.natsbroker.spring.listener.jetstream.decide;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What has become of a message in its call, or why it had none. Only a success is acknowledged, so all that puts a call in doubt must be a failure:
 *
 * <ul>
 *   <li>an exception of the method, of its advice, of an interceptor, or of its asynchronous result;
 *   <li>an interrupt or a timeout, whatever the method has made of it;
 *   <li>a rollback of the method's transaction, of its inbox, or of the transaction in which it has called {@code ack};
 *   <li>a result or another publish that its stream has not acknowledged;
 *   <li>in a batch: being named as failed, or not being reached by the calls that follow a rollback.
 * </ul>
 */
public sealed interface Outcome {
    Outcome SUCCEEDED = new Succeeded();

    /** @param failure null only if the call is known to have finished */
    static Outcome of(@Nullable Throwable failure) {
        return failure == null ? SUCCEEDED : new Failed(failure);
    }

    record Succeeded() implements Outcome {}

    record Failed(Throwable cause) implements Outcome {}

    /** It was given up in an earlier delivery. */
    record GivenUp(Throwable cause) implements Outcome {}

    /** A schedule whose message the listener gets when it is due. It has a delay if an ack would remove it from its stream. */
    record NotDue(@Nullable Duration delay) implements Outcome {}

    /** It follows a message that is left for the next start. */
    record Behind() implements Outcome {}

    /** It waits for another release of the application. */
    record TakenOver() implements Outcome {}
}
