package dev.natsbroker.broker.jetstream.engine;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Whether one consumer repeats a message. None comes after its ack was confirmed. Before that it comes again only after a nak, after its
 * ack wait, or because it was in flight at a fault.
 */
public final class DeliveryCheck {

    /** A moment that is known to precede a delivery, such as that of its pull request. */
    public record Moment(long number, long nanos, long faults) {}

    private final Duration ackWait;
    private final LongSupplier nanoTime;
    private final LongSupplier faults;
    private final Map<Long, Moment> deliveries = new HashMap<>();
    private final Map<Long, Moment> confirmations = new HashMap<>();
    private final Map<Long, Integer> unusedNaks = new HashMap<>();
    private long moments;

    /** @param faults changes with each fault that may bring back what is in flight */
    public DeliveryCheck(Duration ackWait, LongSupplier nanoTime, LongSupplier faults) {
        this.ackWait = ackWait;
        this.nanoTime = nanoTime;
        this.faults = faults;
    }

    /** The stream sequence in an ack subject. */
    public static long sequenceOf(String ack) {
        return Long.parseLong(ack.split("\\.", -1)[5]);
    }

    public Moment now() {
        return new Moment(moments++, nanoTime.getAsLong(), faults.getAsLong());
    }

    /** The client has a message that the server has sent after {@code asked}. {@code repeats} is told if nothing explains that. */
    public void delivered(long sequence, Moment asked, Consumer<String> repeats) {
        Moment confirmed = confirmations.get(sequence);
        Moment earlier = deliveries.put(sequence, asked);
        if (confirmed != null && confirmed.number < asked.number) {
            confirmations.remove(sequence);
            repeats.accept(sequence + " came again after its ack was confirmed");
        } else if (earlier != null && !mayComeAgain(sequence, earlier)) {
            confirmations.remove(sequence);
            repeats.accept(sequence + " came again within " + timeSince(earlier) + ", without a nak or a fault");
        }
    }

    private boolean mayComeAgain(long sequence, Moment earlier) {
        if (timeSince(earlier).compareTo(ackWait) >= 0 || earlier.faults != faults.getAsLong()) {
            return true;
        }
        return unusedNaks.merge(sequence, -1, Integer::sum) >= 0;
    }

    private Duration timeSince(Moment moment) {
        return Duration.ofNanos(nanoTime.getAsLong() - moment.nanos);
    }

    /** The client sends a nak. */
    public void naked(long sequence) {
        unusedNaks.merge(sequence, 1, (unused, one) -> Math.max(0, unused) + one);
    }

    /** The server has confirmed an ack or a termination. */
    public void confirmed(long sequence) {
        confirmations.putIfAbsent(sequence, now());
    }

    /** All may come again, as after a redrive, or a loss of power that has undone answers before their sync. */
    void forget() {
        deliveries.clear();
        confirmations.clear();
    }
}
