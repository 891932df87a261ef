package dev.natsbroker.spring.listener.jetstream;

import java.time.Duration;

/**
 * The action to take for a message whose handler failed.
 *
 * @since 0.1.0
 */
public sealed interface ErrorAction {
    /**
     * Redelivers the message.
     *
     * @param delay the delay before the redelivery
     */
    record Retry(Duration delay) implements ErrorAction {}

    /**
     * Treats the failure as an outage, as {@code pauseOn} does. The thread calls the handler with the message again, after a delay that doubles from
     * 100 ms to 30 s. This uses up no attempt and no delivery, and the thread takes no other message meanwhile.
     *
     * @since 0.11.0
     */
    record Pause() implements ErrorAction {}

    /** Publishes the message to the dead letter subject. Without one, the failure is logged as an error and the message stays unacknowledged. */
    record DeadLetter() implements ErrorAction {}

    /**
     * Terminates the message without dead-lettering it.
     *
     * @param reason for the server's advisory
     */
    record Discard(String reason) implements ErrorAction {}
}
