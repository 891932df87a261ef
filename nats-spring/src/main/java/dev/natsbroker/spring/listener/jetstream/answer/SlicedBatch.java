package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.pull.PackedMessage;
import dev.natsbroker.spring.listener.jetstream.answer.HeldPack.Slice;
import io.nats.client.Message;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A batch of admitted messages from {@linkplain HeldPack packs}, which can be handled and acknowledged without a delivery for each. Thread-safe. */
public final class SlicedBatch<D extends Delivery> extends AbstractList<D> {
    private static final Logger log = OneLineLogger.of(SlicedBatch.class);

    private final List<Slice<D>> slices;
    private final int size;

    private SlicedBatch(List<Slice<D>> slices, int size) {
        this.slices = slices;
        this.size = size;
    }

    /** Joins what a worker has taken from its queue; null if any message needs to be looked at alone. */
    public static <D extends Delivery> @Nullable SlicedBatch<D> of(List<List<D>> taken) {
        List<Slice<D>> slices = new ArrayList<>(2);
        int size = 0;
        for (List<D> part : taken) {
            if (!(part instanceof Slice<D> slice && slice.isAdmitted())) {
                return null;
            }
            slices.add(slice);
            size += slice.size();
        }
        return new SlicedBatch<>(slices, size);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public D get(int index) {
        int rest = index;
        for (Slice<D> slice : slices) {
            if (rest < slice.size()) {
                return slice.get(rest);
            }
            rest -= slice.size();
        }
        throw new IndexOutOfBoundsException(index);
    }

    List<Message> messages() {
        List<Message> all = new ArrayList<>(size);
        slices.forEach(slice -> all.addAll(slice.messages()));
        return Collections.unmodifiableList(all);
    }

    /** See {@link Delivery#isAckRolledBack}. */
    public boolean hasRolledBackAck() {
        for (Slice<D> slice : slices) {
            if (slice.hasRolledBackAck()) {
                return true;
            }
        }
        return false;
    }

    /** Acknowledges the messages that nobody has answered. */
    public void acknowledge(String listener, Counters counters) {
        for (Slice<D> slice : slices) {
            List<PackedMessage> claimed = slice.claimAcks(counters);
            try {
                if (!claimed.isEmpty()) {
                    claimed.get(0).origin().acknowledge(claimed, null);
                    counters.acked.add(claimed.size());
                }
            } catch (RuntimeException | InterruptedException | TimeoutException e) {
                log.warn(
                        "Listener '{}' handled {} messages, beginning with {}, but could not acknowledge them: they will be redelivered",
                        listener,
                        claimed.size(),
                        slice.get(0),
                        e);
            }
        }
    }
}
