package dev.natsbroker.spring.transaction;

import io.nats.client.Message;
import java.util.List;

/**
 * Listener for messages that could not be published after their transaction committed.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface PublishFailureListener {
    /**
     * Called when publishing stopped at a message. All earlier messages were published; the outcome of this one may be unknown.
     *
     * @param unpublished that message and those after it, in order
     */
    void notPublished(List<Message> unpublished, Exception cause);
}
