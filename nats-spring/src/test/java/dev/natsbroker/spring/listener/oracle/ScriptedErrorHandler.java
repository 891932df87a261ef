package dev.natsbroker.spring.listener.oracle;

import dev.natsbroker.spring.listener.jetstream.ErrorAction;
import dev.natsbroker.spring.listener.jetstream.JetStreamErrorHandler;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import io.nats.client.Message;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The usual retries, and the other actions for the exceptions of a {@link Step} that asks for them. */
final class ScriptedErrorHandler implements JetStreamErrorHandler {
    private static final int DEFAULT_ATTEMPTS = 5;
    private static final int ATTEMPTS = 2;

    private final RetrySettings retries;
    private final boolean limitsAttempts;
    private final Transcript transcript;

    ScriptedErrorHandler(boolean limitsAttempts, Transcript transcript) {
        this.retries = new RetrySettings(
                        limitsAttempts ? ATTEMPTS : RetrySettings.ATTEMPTS_NOT_SET,
                        Duration.ofSeconds(1),
                        1,
                        Duration.ofSeconds(30),
                        RetrySettings.DEFAULT.terminal())
                .withTerminal(List.of(IllegalArgumentException.class));
        this.limitsAttempts = limitsAttempts;
        this.transcript = transcript;
    }

    @Override
    public ErrorAction onFailure(Message message, Throwable failure, long attempts) {
        transcript.failed(message, failure, attempts);
        // A scenario has too few rounds for the default's attempts.
        long skipped = limitsAttempts ? 0 : DEFAULT_ATTEMPTS - ATTEMPTS;
        return switch (failure) {
            case ArithmeticException _ -> new ErrorAction.Discard("discarded");
            case UnsupportedOperationException unhandled -> throw unhandled;
            default -> retries.onFailure(message, failure, attempts + skipped);
        };
    }

    @Override
    public @Nullable Duration delayWithoutDeadLetters(Throwable failure) {
        return retries.delayWithoutDeadLetters(failure);
    }
}
