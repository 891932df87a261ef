package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.listener.jetstream.Ack;
import io.nats.client.Message;
import java.util.List;

/** What one call of a handler gets: a delivery, or a batch of them. Thread-safe. */
public sealed interface Deliveries extends Ack permits Delivery, Batch {
    /** In the order of their stream. */
    List<? extends Delivery> all();

    Delivery first();

    List<Message> messages();
}
