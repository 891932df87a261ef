package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerStateJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The content of a consumer's {@code o.dat}. All numbers are varints, and sequences are offsets from the ack floor that may wrap around:
 *
 * <pre>
 * 16 02 | floor: consumer, stream | delivered: consumer, stream
 *       | pending n | base second, if any | n × (stream sequence | consumer sequence | seconds before the base)
 *       | redelivered n | n × (stream sequence | count)
 * </pre>
 *
 * @param redelivered the number of redeliveries by stream sequence
 */
public record ForeignConsumerState(
        long floorConsumer,
        long floorStream,
        long deliveredConsumer,
        long deliveredStream,
        List<Unacknowledged> pending,
        Map<Long, Long> redelivered) {
    /** Orders the states of a consumer's replicas, the most advanced last. */
    public static final Comparator<ForeignConsumerState> PROGRESS = Comparator.comparingLong(
                    ForeignConsumerState::deliveredStream)
            .thenComparingLong(ForeignConsumerState::deliveredConsumer)
            .thenComparingLong(ForeignConsumerState::floorStream)
            .thenComparingInt(state -> -state.pending.size());

    /** Precedes every stored state. */
    public static final ForeignConsumerState NONE = new ForeignConsumerState(0, 0, 0, -1, List.of(), Map.of());

    private static final int VERSION = 2;

    /** A pending message, and when its ack wait began. After a delayed NAK that may be in the future. */
    public record Unacknowledged(long sequence, long consumerSequence, long timeNanos) {}

    /** The state of a consumer that has delivered nothing, and begins at {@code sequence}. */
    static ForeignConsumerState startingAt(long sequence) {
        long before = Math.max(0, sequence - 1);
        return new ForeignConsumerState(0, before, 0, before, List.of(), Map.of());
    }

    static ForeignConsumerState read(FieldReader in) throws IOException {
        in.require(
                in.u8() == ForeignIndex.STATE_MAGIC && in.u8() == VERSION,
                "is not a consumer state of version " + VERSION);
        var state = new ForeignConsumerState(
                in.count(), in.count(), in.count(), in.count(), new ArrayList<>(), new TreeMap<>());
        in.require(
                state.floorConsumer <= state.deliveredConsumer
                        && state.floorStream <= state.deliveredStream
                        && (state.deliveredStream | state.deliveredConsumer) <= ForeignRecords.SEQUENCE_MASK,
                "has invalid positions");
        state.readPending(in);
        for (long count = in.count(); count > 0; count--) {
            state.redelivered.put(state.floorStream + in.varint(), Math.min(in.count(), Integer.MAX_VALUE - 1));
        }
        return state;
    }

    private void readPending(FieldReader in) throws IOException {
        long count = in.count();
        long baseSecond = count > 0 ? in.signedVarint() : 0;
        for (long i = 0; i < count; i++) {
            var message = new Unacknowledged(
                    floorStream + in.varint(),
                    floorConsumer + in.varint(),
                    TimeUnit.SECONDS.toNanos(baseSecond - in.signedVarint()));
            in.require(
                    message.sequence > 0 && message.sequence <= deliveredStream && i < deliveredConsumer,
                    "has a pending message that was not delivered");
            pending.add(message);
        }
        pending.sort(Comparator.comparingLong(Unacknowledged::sequence));
    }

    /** Converts the state. nats-server 2.9 renumbers redelivered messages, but here consumer sequences ascend with the stream's. */
    ConsumerStateJson convert(ConsumerConfig config, long nowNanos) {
        ConsumerStateJson state = ConsumerStateJson.at(deliveredConsumer, deliveredStream, floorConsumer, floorStream);
        redelivered.forEach(state::addRedelivered);
        long[] numbers = pending.stream()
                .mapToLong(Unacknowledged::consumerSequence)
                .sorted()
                .toArray();
        long number = 0;
        for (int i = 0; i < numbers.length; i++) {
            Unacknowledged message = pending.get(i);
            number = Math.min(Math.max(numbers[i], number + 1), deliveredConsumer - (numbers.length - 1 - i));
            long due = message.timeNanos > nowNanos ? message.timeNanos + config.ackWaitNanos() : 0;
            state.addPending(message.sequence, number, Math.min(message.timeNanos, nowNanos), due);
        }
        return state;
    }
}
