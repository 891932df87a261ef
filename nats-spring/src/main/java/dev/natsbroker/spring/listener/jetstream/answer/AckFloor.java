package dev.natsbroker.spring.listener.jetstream.answer;

import io.nats.client.Message;
import io.nats.client.impl.AckType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges for a consumer with the ack policy all, where an ack or a termination includes every earlier message. Each waits until the
 * earlier messages of this listener are finished, also those that await a retry, and of a run of acks only the last is sent.
 *
 * <p>Thread-safe.
 */
public final class AckFloor implements SharedAcks {
    private final Object lock = new Object();

    /** By stream sequence. */
    private final NavigableMap<Long, Entry> entries = new TreeMap<>();

    private long overdueNanos;
    private long receivingSinceNanos;

    /** The last delivery of a message that the server has no acknowledgement for. */
    private static final class Entry {
        final Delivery delivery;
        boolean finished;

        /** Terminates the message; null if it is to be acknowledged. */
        @Nullable
        Runnable termination;

        Entry(Delivery delivery) {
            this.delivery = delivery;
        }
    }

    /** Called whenever the listener begins to receive, with the longest time for which the consumer waits for an ack. */
    public void begin(Duration ackWait, long nowNanos) {
        synchronized (lock) {
            overdueNanos = 2 * ackWait.toNanos();
            receivingSinceNanos = nowNanos;
        }
    }

    /** Called in the order of delivery, before a handler gets the message. */
    public void received(Delivery delivery, long nowNanos) {
        long sequence = delivery.sequence();
        synchronized (lock) {
            if (delivery.deliveries() == 1) {
                // First deliveries ascend, so later entries are of a consumer or a stream that was replaced.
                entries.tailMap(sequence).clear();
            }
            entries.put(sequence, new Entry(delivery));
            Map.Entry<Long, Entry> first = entries.firstEntry();
            while (first.getKey() < sequence && isGone(first.getValue(), nowNanos)) {
                entries.pollFirstEntry();
                first = entries.firstEntry();
            }
        }
    }

    /** The server redelivers before it goes on. So a message that is long overdue when a later one comes was removed, or went to another client. */
    private boolean isGone(Entry entry, long nowNanos) {
        return entry.termination == null
                && nowNanos - receivingSinceNanos > overdueNanos
                && nowNanos - entry.delivery.ackWaitBeginsNanos() > overdueNanos;
    }

    /** The floor must learn that a message is finished, unless it comes again. */
    @Override
    public boolean stands(AckType answer) {
        return answer == AckType.AckNak;
    }

    @Override
    public void acknowledge(List<Delivery> deliveries, @Nullable Duration confirmTimeout)
            throws InterruptedException, TimeoutException {
        Message last = finish(deliveries, null);
        if (last != null && confirmTimeout != null) {
            last.ackSync(confirmTimeout);
        } else if (last != null) {
            last.ack();
        }
    }

    void terminate(Delivery delivery, Runnable termination) {
        Message last = finish(List.of(delivery), termination);
        if (last != null) {
            last.ack();
        }
    }

    /** Sends the terminations that are due, which no ack may overtake; returns the message to acknowledge after them, if any. */
    private @Nullable Message finish(List<Delivery> deliveries, @Nullable Runnable termination) {
        synchronized (lock) {
            for (Delivery delivery : deliveries) {
                // there is none if an earlier attempt to send has failed
                Entry entry = entries.computeIfAbsent(delivery.sequence(), sequence -> new Entry(delivery));
                entry.finished = true;
                entry.termination = termination;
            }
            return raise();
        }
    }

    private @Nullable Message raise() {
        Message last = null;
        while (!entries.isEmpty() && entries.firstEntry().getValue().finished) {
            Entry first = entries.firstEntry().getValue();
            if (first.termination == null) {
                last = first.delivery.message();
            } else {
                first.termination.run();
            }
            entries.pollFirstEntry();
        }
        return last;
    }
}
