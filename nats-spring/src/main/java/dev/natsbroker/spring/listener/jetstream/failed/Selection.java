package dev.natsbroker.spring.listener.jetstream.failed;

import org.jspecify.annotations.Nullable;

/**
 * Which failed messages are meant.
 *
 * @param stream the stream or partition; null for all of the listener
 * @param sequence that of one message; null for all
 */
public record Selection(@Nullable String stream, @Nullable Long sequence) {
    public static final Selection ALL = new Selection(null, null);

    public Selection {
        if (sequence != null && sequence < 1) {
            throw new IllegalArgumentException("The sequence is " + sequence + ", but must be at least 1");
        }
    }
}
