package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.trace.Trace;
import org.jspecify.annotations.Nullable;

/** Takes messages of one account into another one. */
interface AccountBridge extends MessageSink {
    /** Publishes {@code message} in the other account, by the router of this thread; returns how many receivers took it there. */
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
