package dev.natsbroker.spring.listener.jetstream.queue;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.jetstream.admit.AdmissionRules;
import dev.natsbroker.spring.listener.jetstream.answer.AckFloor;
import dev.natsbroker.spring.listener.jetstream.answer.Answers;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.answer.HeldPack;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** What {@link Handling} keeps apart for each consumer of a listener, because sequences repeat among partitions and each can fail alone. Thread-safe. */
public final class ConsumerState implements HeldPack.Receiver<ListenerDelivery> {
    private static final Logger log = OneLineLogger.of(ConsumerState.class);

    private final String listener;
    private final Delivery.DeliverySettings deliverySettings;
    private final Answers answers;
    private final AdmissionRules rules;
    private final Queue<ListenerDelivery> parked = new ConcurrentLinkedQueue<>();
    private final AtomicInteger repeats = new AtomicInteger();

    /** Null unless the consumer's ack policy is all. */
    private volatile @Nullable AckFloor floor;

    private volatile Admission admission = Admission.CLOSED;

    /** Determines what happens to an incoming message. */
    public enum Admission {
        /** The message is passed to the handlers. */
        RECEIVING,
        /** The message is held, and returned to the server once the source has closed. */
        HOLDING,
        /** The message is returned to the server immediately. */
        CLOSED
    }

    public ConsumerState(String listener, Delivery.DeliverySettings deliverySettings, AdmissionRules rules) {
        this.listener = listener;
        this.deliverySettings = deliverySettings;
        this.answers = Objects.requireNonNull(deliverySettings.answers());
        this.rules = rules;
    }

    Delivery.DeliverySettings deliverySettings() {
        return deliverySettings;
    }

    AdmissionRules rules() {
        return rules;
    }

    @Override
    public Answers answers() {
        return answers;
    }

    Admission admission() {
        return admission;
    }

    public void moveTo(Admission next) {
        if (next == Admission.RECEIVING) {
            returnParked();
        }
        admission = next;
    }

    /** Adapts to the consumer, before its first message. */
    public void use(ConsumerConfiguration consumer, Duration longestAckWait) {
        if (consumer.getAckPolicy() != AckPolicy.All || !deliverySettings.acknowledged()) {
            floor = null;
            return;
        }
        AckFloor used = floor;
        if (used == null) {
            log.warn(
                    "The consumer of listener '{}' has the ack policy all, so its acks include the unfinished messages of other instances"
                            + " and earlier runs; use the policy explicit unless that is intended",
                    listener);
            used = new AckFloor();
        }
        used.begin(longestAckWait, deliverySettings.clock().nanoTime());
        floor = used;
    }

    List<ListenerDelivery> deliveriesOf(List<Message> messages) {
        long now = deliverySettings.clock().nanoTime();
        AckFloor used = floor;
        List<ListenerDelivery> deliveries = new ArrayList<>(messages.size());
        for (Message message : messages) {
            ListenerDelivery delivery = new ListenerDelivery(message, this, used, now);
            if (used != null) {
                used.received(delivery, now);
            }
            deliveries.add(delivery);
        }
        return deliveries;
    }

    /** The same for a pack, whose deliveries are created on demand if they are acknowledged one by one. */
    List<ListenerDelivery> deliveriesOfPack(List<Message> messages) {
        return deliverySettings.acknowledged() && floor == null
                ? HeldPack.of(this, messages, deliverySettings.clock().nanoTime())
                : deliveriesOf(messages);
    }

    @Override
    public ListenerDelivery deliveryOf(Message message, long arrivedNanos) {
        return new ListenerDelivery(message, this, null, arrivedNanos);
    }

    @Override
    public boolean admitsAll(List<Message> messages) {
        return rules.admitAll(messages);
    }

    /** Keeps a delivery for {@link #giveBack}. */
    void park(ListenerDelivery delivery) {
        parked.add(delivery);
    }

    /** A call begins that is repeated during an outage. If it fails again, its messages must go back before the others. */
    void beginRepeat() {
        repeats.incrementAndGet();
    }

    void endRepeat() {
        if (repeats.decrementAndGet() == 0 && admission == Admission.CLOSED) {
            returnParked();
        }
    }

    /** Returns the held messages to the server, so that other instances receive them immediately. */
    public void giveBack() {
        admission = Admission.CLOSED;
        if (repeats.get() == 0) {
            returnParked();
        }
    }

    private synchronized void returnParked() {
        List<ListenerDelivery> lost = new ArrayList<>();
        for (ListenerDelivery delivery = parked.poll(); delivery != null; delivery = parked.poll()) {
            if (delivery.mustStay()) {
                lost.add(delivery);
            }
            delivery.giveBack();
            deliverySettings.counters().inFlight.decrementAndGet();
        }
        if (!lost.isEmpty()) {
            reportLost(lost);
        }
    }

    private void reportLost(List<ListenerDelivery> lost) {
        // The next start of an ordered consumer begins with them; the first may be of a stream that was replaced since.
        lost.forEach(answers::rewindTo);
        log.warn(
                "Listener '{}' was stopped before it could handle {} messages, which cannot be returned to the server: "
                        + "from {} to {}",
                listener,
                lost.size(),
                lost.get(0),
                lost.get(lost.size() - 1));
    }
}
