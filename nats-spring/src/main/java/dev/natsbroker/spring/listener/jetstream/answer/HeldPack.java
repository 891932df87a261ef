package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.client.pull.PackedMessage;
import io.nats.client.Message;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a pack that a listener holds. Most need only the handler and an ack, so a message gets its {@link Delivery} when somebody asks
 * for that. Thread-safe.
 */
public final class HeldPack<D extends Delivery> {
    private final Receiver<D> receiver;
    private final List<Message> messages;
    private final long arrivedNanos;
    private final Object lock = new Object();

    /** Guarded by the lock, like the next. Empty until the first is asked for. */
    private List<@Nullable D> deliveries = List.of();

    private final BitSet claimed = new BitSet();

    /** The listener's side of the consumer that has sent a pack. */
    public interface Receiver<D> {
        D deliveryOf(Message message, long arrivedNanos);

        /** Whether all these may be passed to the handler without a look at their deliveries. Does not block. */
        boolean admitsAll(List<Message> messages);

        Answers answers();
    }

    private HeldPack(Receiver<D> receiver, List<Message> messages, long arrivedNanos) {
        this.receiver = receiver;
        this.messages = messages;
        this.arrivedNanos = arrivedNanos;
    }

    /** Returns the deliveries of a whole pack, whose messages must be {@link PackedMessage}s. */
    public static <D extends Delivery> List<D> of(Receiver<D> receiver, List<Message> messages, long arrivedNanos) {
        return new Slice<>(new HeldPack<>(receiver, messages, arrivedNanos), 0, messages.size());
    }

    private D delivery(int index) {
        synchronized (lock) {
            if (deliveries.isEmpty()) {
                deliveries = new ArrayList<@Nullable D>(Collections.<@Nullable D>nCopies(messages.size(), null));
            }
            D delivery = deliveries.get(index);
            if (delivery == null) {
                delivery = receiver.deliveryOf(messages.get(index), arrivedNanos);
                if (claimed.get(index)) {
                    delivery.noteClaimed();
                }
                deliveries.set(index, delivery);
            }
            return delivery;
        }
    }

    private @Nullable D existing(int index) {
        return deliveries.isEmpty() ? null : deliveries.get(index);
    }

    private boolean hasRolledBackAck(int from, int to) {
        synchronized (lock) {
            for (int index = from; index < to; index++) {
                D delivery = existing(index);
                if (delivery != null && delivery.isAckRolledBack()) {
                    return true;
                }
            }
            return false;
        }
    }

    private List<PackedMessage> claimAcks(int from, int to, Counters counters) {
        List<PackedMessage> own = new ArrayList<>(to - from);
        synchronized (lock) {
            for (int index = from; index < to; index++) {
                PackedMessage message = (PackedMessage) messages.get(index);
                receiver.answers().succeeded(message);
                D delivery = existing(index);
                if (delivery == null ? PackAcks.INSTANCE.claim(message, counters) : delivery.claimAck()) {
                    own.add(message);
                }
            }
            claimed.set(from, to);
        }
        return own;
    }

    /** Consecutive deliveries of a pack. */
    static final class Slice<D extends Delivery> extends AbstractList<D> {
        private final HeldPack<D> pack;
        private final int from;
        private final int to;

        private Slice(HeldPack<D> pack, int from, int to) {
            this.pack = pack;
            this.from = from;
            this.to = to;
        }

        @Override
        public int size() {
            return to - from;
        }

        @Override
        public D get(int index) {
            return pack.delivery(from + Objects.checkIndex(index, size()));
        }

        @Override
        public List<D> subList(int start, int end) {
            Objects.checkFromToIndex(start, end, size());
            return new Slice<>(pack, from + start, from + end);
        }

        List<Message> messages() {
            return pack.messages.subList(from, to);
        }

        boolean isAdmitted() {
            return pack.receiver.admitsAll(messages());
        }

        boolean hasRolledBackAck() {
            return pack.hasRolledBackAck(from, to);
        }

        /** Settles the messages that nobody has answered as acknowledged, and returns them. */
        List<PackedMessage> claimAcks(Counters counters) {
            return pack.claimAcks(from, to, counters);
        }
    }
}
