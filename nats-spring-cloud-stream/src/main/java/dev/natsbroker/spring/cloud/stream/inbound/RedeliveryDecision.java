package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.listener.jetstream.ErrorAction;
import dev.natsbroker.spring.listener.jetstream.JetStreamErrorHandler;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.method.TerminalFailures;
import io.nats.client.Message;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.binder.ConsumerProperties;

/**
 * Handles a failed message: the server redelivers it after an increasing delay, while other messages continue. After the last attempt the
 * failure goes to the error channel, and the message becomes a dead letter unless an error handler has handled it. Thread-safe.
 */
final class RedeliveryDecision implements JetStreamErrorHandler {
    private final RetrySettings retries;
    private final RetryableFailures retryable;
    private final InboundMessages messages;
    private final BindingErrors errors;
    private final @Nullable Integer maxDeliver;
    private final boolean isLimited;

    /**
     * Creates an instance.
     *
     * @param isLimited whether the application has chosen the number of attempts
     * @param maxDeliver the consumer's limit, after which the server does not redeliver a message
     */
    RedeliveryDecision(
            RetrySettings retries,
            boolean isLimited,
            RetryableFailures retryable,
            @Nullable Integer maxDeliver,
            InboundMessages messages,
            BindingErrors errors) {
        this.retries = retries;
        this.isLimited = isLimited;
        this.maxDeliver = maxDeliver;
        this.retryable = retryable;
        this.messages = messages;
        this.errors = errors;
    }

    /**
     * The retry settings from the common consumer properties.
     *
     * @throws IllegalArgumentException if they are invalid
     */
    static RetrySettings retries(ConsumerProperties properties) {
        Duration first = Duration.ofMillis(Math.max(1, properties.getBackOffInitialInterval()));
        Duration last = Duration.ofMillis(properties.getBackOffMaxInterval());
        return new RetrySettings(
                properties.getMaxAttempts(),
                first,
                properties.getBackOffMultiplier(),
                last.compareTo(first) < 0 ? first : last,
                RetrySettings.DEFAULT.terminal());
    }

    @Override
    public ErrorAction onFailure(Message message, Throwable failure, long attempts) {
        boolean isLast =
                maxDeliver != null && maxDeliver > 0 && message.metaData().deliveredCount() >= maxDeliver;
        if (!isLast
                && retryable.contains(failure)
                && retries.onFailure(message, failure, attempts) instanceof ErrorAction.Retry retry) {
            return retry;
        }
        return errors.areHandled(messages.of(message, Delivery.ofFetched(message, Duration.ZERO)), failure)
                ? new ErrorAction.Discard("handled by an error handler: " + failure)
                : new ErrorAction.DeadLetter();
    }

    @Override
    public @Nullable Duration delayWithoutDeadLetters(Throwable failure) {
        return isLimited || !retryable.contains(failure) || TerminalFailures.contains(retries.terminal(), failure)
                ? null
                : retries.maxDelay();
    }
}
