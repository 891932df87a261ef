package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.listener.method.TerminalFailures;
import io.nats.client.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Error handler that retries with exponential back-off. An attempt is a handler invocation: deliveries that were returned to the server
 * unprocessed do not count.
 *
 * @param maxAttempts maximum number of failed attempts before a message is dead-lettered: at least 1, or {@link #ATTEMPTS_NOT_SET}
 * @param initialDelay delay after the first failure
 * @param multiplier multiplier applied to the delay after each failure, at least 1
 * @param maxDelay maximum delay
 * @param terminal non-retryable exceptions, also matched as causes; the message is dead-lettered immediately
 * @since 0.1.0
 */
public record RetrySettings(
        int maxAttempts,
        Duration initialDelay,
        double multiplier,
        Duration maxDelay,
        List<Class<? extends Throwable>> terminal)
        implements JetStreamErrorHandler {
    /**
     * As {@code maxAttempts}: a message becomes a dead letter after five attempts. Without a dead letter subject, it is then retried after
     * {@code maxDelay} until it succeeds.
     *
     * @since 0.10.0
     */
    public static final int ATTEMPTS_NOT_SET = Integer.MIN_VALUE;

    private static final int DEFAULT_ATTEMPTS = 5;

    /** The default: {@link #ATTEMPTS_NOT_SET}, with delays of 1, 2, 4 and 8 s, and then of a minute. */
    public static final RetrySettings DEFAULT = new RetrySettings(
            ATTEMPTS_NOT_SET, Duration.ofSeconds(1), 2, Duration.ofMinutes(1), TerminalFailures.DEFAULT);

    /** Validates the value ranges. */
    public RetrySettings {
        if (maxAttempts < 1 && maxAttempts != ATTEMPTS_NOT_SET) {
            throw new IllegalArgumentException("Max attempts is " + maxAttempts + ", must be at least 1");
        }
        if (initialDelay.isNegative() || initialDelay.isZero() || maxDelay.compareTo(initialDelay) < 0) {
            throw new IllegalArgumentException("Retry delays are " + initialDelay + " to " + maxDelay
                    + ": the first must be above zero and not above the last, or failing messages would spin");
        }
        if (!(multiplier >= 1)) {
            throw new IllegalArgumentException("Retry multiplier is " + multiplier + ", must be at least 1");
        }
        terminal = List.copyOf(terminal);
    }

    /** Returns a copy with additional terminal exceptions. */
    public RetrySettings withTerminal(List<Class<? extends Throwable>> more) {
        List<Class<? extends Throwable>> all = new ArrayList<>(terminal);
        all.addAll(more);
        return new RetrySettings(maxAttempts, initialDelay, multiplier, maxDelay, all);
    }

    /** The delay after an attempt has failed; {@code attempts} counts from 1. */
    public Duration delayAfter(long attempts) {
        double nanos = initialDelay.toNanos() * Math.pow(multiplier, Math.min(attempts, 1_000) - 1);
        return nanos >= maxDelay.toNanos() ? maxDelay : Duration.ofNanos((long) nanos);
    }

    @Override
    public ErrorAction onFailure(Message message, Throwable failure, long attempts) {
        int limit = maxAttempts == ATTEMPTS_NOT_SET ? DEFAULT_ATTEMPTS : maxAttempts;
        if (attempts >= limit || TerminalFailures.contains(terminal, failure)) {
            return new ErrorAction.DeadLetter();
        }
        return new ErrorAction.Retry(delayAfter(attempts));
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    @Override
    public @Nullable Duration delayWithoutDeadLetters(Throwable failure) {
        return maxAttempts == ATTEMPTS_NOT_SET && !TerminalFailures.contains(terminal, failure) ? maxDelay : null;
    }
}
