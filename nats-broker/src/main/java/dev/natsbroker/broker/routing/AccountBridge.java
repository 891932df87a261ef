package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.trace.Trace;
import org.jspecify.annotations.Nullable;

/** Forwards messages from one account to another. */
interface AccountBridge extends MessageSink {
    /** Publishes {@code message} in the other account, using this thread's router; returns how many receivers accepted it there. */
    int cross(Message message, MessageSource source, Router router, @Nullable Trace trace);

    @Override
    default boolean isReceiver() {
        return false;
    }

    @Override
    default boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
        throw new IllegalStateException("A bridge needs a router");
    }
}
