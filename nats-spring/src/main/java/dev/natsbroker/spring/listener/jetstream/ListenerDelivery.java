package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.listener.ListenerCounters;
import dev.natsbroker.spring.listener.jetstream.handling.AckFloor;
import dev.natsbroker.spring.listener.jetstream.handling.Counters;
import dev.natsbroker.spring.listener.jetstream.handling.Delivery;
import io.nats.client.Message;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A delivery as a handler gets it, with the consumer through which it has come. Thread-safe. */
final class ListenerDelivery extends Delivery implements Ack {
    /** Null for a message that the application has fetched. */
    private final @Nullable ConsumerState consumer;

    ListenerDelivery(
            Message message,
            DeliverySettings settings,
            Counters counters,
            @Nullable AckFloor floor,
            long nowNanos,
            @Nullable ConsumerState consumer) {
        super(message, settings, counters, floor, nowNanos);
        this.consumer = consumer;
    }

    static Ack ofFetched(Message message, Duration confirmTimeout) {
        NatsClock clock = NatsClock.system();
        DeliverySettings settings = new DeliverySettings(true, confirmTimeout, () -> false, clock);
        return new ListenerDelivery(
                message, settings, new Counters(new ListenerCounters()), null, clock.nanoTime(), null);
    }

    ConsumerState consumer() {
        return Objects.requireNonNull(consumer);
    }
}
