package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.listener.ListenerCounters;
import dev.natsbroker.spring.listener.jetstream.handling.AckFloor;
import dev.natsbroker.spring.listener.jetstream.handling.Counters;
import dev.natsbroker.spring.listener.jetstream.handling.Delivery;
import dev.natsbroker.spring.listener.jetstream.handling.Interrupts;
import dev.natsbroker.spring.listener.jetstream.handling.SlicedBatch;
import io.nats.client.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A delivery as a handler gets it, with the consumer through which it has come. Thread-safe. */
final class ListenerDelivery extends Delivery implements Ack {
    /** Null for a message that the application has fetched. */
    private final @Nullable ConsumerState consumer;

    /** The method of a listener class, once it is chosen. Used only by the worker. */
    @Nullable
    HandlerMethod method;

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

    /** Acknowledges all deliveries of a batch. Thread-safe. */
    record Batch(List<ListenerDelivery> deliveries) implements Ack, Interrupts.Target {
        /** The deliveries that a handle settles; none if it is not a container's. */
        static List<ListenerDelivery> deliveriesOf(Ack ack) {
            if (ack instanceof ListenerDelivery one) {
                return List.of(one);
            }
            return ack instanceof Batch batch ? batch.deliveries : List.of();
        }

        /** The first of those. */
        static @Nullable ListenerDelivery firstOf(Ack ack) {
            if (ack instanceof ListenerDelivery one) {
                return one;
            }
            return ack instanceof Batch batch && !batch.deliveries.isEmpty() ? batch.deliveries.get(0) : null;
        }

        List<Message> messages() {
            if (deliveries instanceof SlicedBatch<ListenerDelivery> sliced) {
                return sliced.messages();
            }
            List<Message> messages = new ArrayList<>(deliveries.size());
            for (ListenerDelivery delivery : deliveries) {
                messages.add(delivery.message());
            }
            return Collections.unmodifiableList(messages);
        }

        /** Returns a handle for the deliveries at the given indexes. */
        Batch of(List<Integer> indexes) {
            return new Batch(indexes.stream().map(deliveries::get).toList());
        }

        @Override
        public void ack() {
            Delivery.ackAfterCommit(deliveries, false);
        }

        @Override
        public void ackSync() {
            Delivery.ackAfterCommit(deliveries, true);
        }

        @Override
        public void nak() {
            deliveries.forEach(ListenerDelivery::nak);
        }

        @Override
        public void nak(Duration delay) {
            deliveries.forEach(delivery -> delivery.nak(delay));
        }

        @Override
        public void term(String reason) {
            deliveries.forEach(delivery -> delivery.term(reason));
        }

        @Override
        public void inProgress() {
            deliveries.forEach(ListenerDelivery::inProgress);
        }

        @Override
        public boolean isInterrupted() {
            return !deliveries.isEmpty() && deliveries.get(0).isInterrupted();
        }

        @Override
        public boolean isSettled() {
            return deliveries.stream().allMatch(ListenerDelivery::isSettled);
        }
    }
}
