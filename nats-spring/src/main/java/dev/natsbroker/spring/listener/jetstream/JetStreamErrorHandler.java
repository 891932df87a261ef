package dev.natsbroker.spring.listener.jetstream;

import io.nats.client.Message;
import java.time.Duration;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Strategy for handling messages whose handler failed; {@link RetrySettings} is the usual implementation. Thread-safe.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface JetStreamErrorHandler {
    /**
     * Returns the action to take for a failed message. Called on the handler's thread.
     *
     * @param failure the handler's exception
     * @param attempts number of times this listener has failed on the message, including this time; for the server's delivery count, see
     *     {@code message.metaData()}
     */
    ErrorAction onFailure(Message message, Throwable failure, long attempts);

    /**
     * The delay after which a message is retried although {@link #onFailure} has asked for a dead letter, if nothing stores one; null if it waits
     * for a restart instead.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default @Nullable Duration delayWithoutDeadLetters(Throwable failure) {
        return null;
    }
}
