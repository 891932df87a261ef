package dev.natsbroker.spring.listener.jetstream.queue;

import dev.natsbroker.spring.listener.jetstream.answer.AckFloor;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import io.nats.client.Message;
import org.jspecify.annotations.Nullable;

/** A delivery, with the consumer through which it has come. Thread-safe. */
final class ListenerDelivery extends Delivery {
    private final ConsumerState consumer;

    ListenerDelivery(Message message, ConsumerState consumer, @Nullable AckFloor floor, long nowNanos) {
        super(message, consumer.deliverySettings(), floor, nowNanos);
        this.consumer = consumer;
    }

    ConsumerState consumer() {
        return consumer;
    }
}
