package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.listener.jetstream.handling.Delivery;
import dev.natsbroker.spring.listener.jetstream.handling.Interrupts;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Acknowledges all deliveries of a batch. Thread-safe. */
record DeliveryBatch(List<ListenerDelivery> deliveries) implements Ack, Interrupts.Target {
    /** The deliveries that a handle settles; none if it is not a container's. */
    static List<ListenerDelivery> deliveriesOf(Ack ack) {
        if (ack instanceof ListenerDelivery one) {
            return List.of(one);
        }
        return ack instanceof DeliveryBatch batch ? batch.deliveries : List.of();
    }

    /** The first of those. */
    static @Nullable ListenerDelivery firstOf(Ack ack) {
        if (ack instanceof ListenerDelivery one) {
            return one;
        }
        return ack instanceof DeliveryBatch batch && !batch.deliveries.isEmpty() ? batch.deliveries.get(0) : null;
    }

    /** Returns a handle for the deliveries at the given indexes. */
    DeliveryBatch of(List<Integer> indexes) {
        return new DeliveryBatch(indexes.stream().map(deliveries::get).toList());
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
