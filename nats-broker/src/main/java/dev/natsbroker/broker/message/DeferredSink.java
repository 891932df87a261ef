package dev.natsbroker.broker.message;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An internal receiver that processes messages on another thread, so that a trace must wait for the outcome. */
public interface DeferredSink extends MessageSink {
    /**
     * Accepts a copy of a traced message. Called on the thread that owns {@code batch}; must not block.
     *
     * @param isOnly whether the message is only traced, and must have no effect
     * @param outcome called once, on the other thread; with null if no stream has processed the message
     */
    void deliverTraced(Message message, DeliveryBatch batch, boolean isOnly, Consumer<@Nullable StreamOutcome> outcome);
}
