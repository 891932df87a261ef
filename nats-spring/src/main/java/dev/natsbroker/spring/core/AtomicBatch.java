package dev.natsbroker.spring.core;

import io.nats.client.api.PublishAck;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A batch of messages that a stream stores atomically (ADR-50). Messages are buffered locally until the commit. Not thread-safe.
 *
 * @since 0.1.0
 */
public interface AtomicBatch {
    /** Adds a message. */
    AtomicBatch add(String subject, @Nullable Object payload);

    /** Adds a message with headers or options; do not call {@code publish} on its spec. */
    AtomicBatch add(String subject, Consumer<StreamMessageSpec> message);

    /** Returns the number of messages in the batch. */
    int size();

    /**
     * Sends all messages and waits until the server has stored them.
     *
     * @return the publish acknowledgement, with the sequence of the last message and the size of the batch
     * @throws JetStreamException if the stream rejects a message, in which case none is stored
     * @throws IllegalStateException if the batch is empty or already committed
     */
    PublishAck commit();
}
