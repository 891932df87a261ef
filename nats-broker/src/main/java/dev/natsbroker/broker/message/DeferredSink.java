package dev.natsbroker.broker.message;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A part of this server that takes messages on another thread, so that a trace has to wait for what becomes of them. */
public interface DeferredSink extends MessageSink {
    /**
     * Takes a copy of a traced message. Called on the thread that owns {@code batch}; must not block.
     *
     * @param isOnly whether the message is only traced, and must have no effect
     * @param outcome is called once, on the other thread; with null if no stream has looked at the message
     */
    void deliverTraced(Message message, DeliveryBatch batch, boolean isOnly, Consumer<@Nullable StreamOutcome> outcome);
}
