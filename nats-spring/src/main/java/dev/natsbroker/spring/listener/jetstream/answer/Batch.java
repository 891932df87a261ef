package dev.natsbroker.spring.listener.jetstream.answer;

import io.nats.client.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The deliveries of a batch, which it answers together. Thread-safe. */
public record Batch(List<? extends Delivery> all) implements Deliveries {
    @Override
    public Delivery first() {
        return all.getFirst();
    }

    @Override
    public List<Message> messages() {
        if (all instanceof SlicedBatch<?> sliced) {
            return sliced.messages();
        }
        List<Message> messages = new ArrayList<>(all.size());
        for (Delivery delivery : all) {
            messages.add(delivery.message());
        }
        return Collections.unmodifiableList(messages);
    }

    @Override
    public Batch some(List<Integer> indexes) {
        return new Batch(indexes.stream().map(all::get).toList());
    }

    @Override
    public void ack() {
        Delivery.ackAfterCommit(all, false);
    }

    @Override
    public void ackSync() {
        Delivery.ackAfterCommit(all, true);
    }

    @Override
    public void nak() {
        all.forEach(Delivery::nak);
    }

    @Override
    public void nak(Duration delay) {
        all.forEach(delivery -> delivery.nak(delay));
    }

    @Override
    public void term(String reason) {
        all.forEach(delivery -> delivery.term(reason));
    }

    @Override
    public void inProgress() {
        all.forEach(Delivery::inProgress);
    }

    @Override
    public boolean isSettled() {
        return all.stream().allMatch(Delivery::isSettled);
    }
}
