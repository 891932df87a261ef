package dev.natsbroker.spring.listener.jetstream;

import io.nats.client.Message;
import java.util.List;

/** Keeps a member that the jars of the releases list as public. The sources are in the package {@code source}. */
interface MessageSource {
    /**
     * Received the messages of a source.
     *
     * @deprecated no listener calls it
     */
    @Deprecated(since = "0.6.0")
    interface Sink {
        boolean accept(Message message);

        default boolean acceptAll(List<Message> messages) {
            return messages.stream().allMatch(this::accept);
        }

        default void delivered(long count) {}

        void lost(String reason);
    }
}
