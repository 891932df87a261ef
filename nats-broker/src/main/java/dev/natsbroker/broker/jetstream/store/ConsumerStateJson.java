package dev.natsbroker.broker.jetstream.store;

import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.MissCount;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.JsonStruct;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A consumer's state in the JSON format of nats-server's backups: the delivered sequences, the ack floor, the pending messages with their
 * timestamps, and the redelivery counts. An exhausted message appears only in the redelivery counts.
 *
 * @param brokerState the snapshot of an extended state in Base64, which replaces the members before it
 * @param brokerMissed the counts of missed messages. They are not in the snapshot, because a state that has one needs permissions to be restored
 */
public record ConsumerStateJson(
        Pair delivered,
        Pair ackFloor,
        @OmitEmpty Map<String, Pending> pending,
        @OmitEmpty @Unsigned Map<String, Long> redelivered,
        @OmitEmpty String brokerState,
        @OmitEmpty List<Missed> brokerMissed) {

    /** A position in the deliveries and in the stream. */
    public record Pair(@Unsigned long consumerSeq, @Unsigned long streamSeq) {}

    /** A {@link MissCount}, with the label of its cause, and its times in nanoseconds since the epoch. */
    public record Missed(String cause, long count, long first, long last) {
        private static Missed of(MissCount total) {
            return new Missed(total.cause().label(), total.count(), total.firstNanos(), total.lastNanos());
        }

        private MissCount toCount() {
            if (count < 0) {
                throw new IllegalArgumentException("The count of missed messages is " + count);
            }
            return new MissCount(MissCause.ofLabel(cause), count, first, last);
        }
    }

    /** A pending message. */
    @JsonStruct
    public static final class Pending {
        @JsonName("Sequence")
        @Unsigned
        private long sequence;

        @JsonName("Timestamp")
        private long time;

        private transient long due;

        Pending() {}

        Pending(long sequence, long time) {
            this.sequence = sequence;
            this.time = time;
        }
    }

    /** Captures a consumer's current state. Called on its lane. */
    public static ConsumerStateJson of(ConsumerState state) {
        // A server that knows no deferred messages continues at the ack floor, and so loses none of them.
        ConsumerStateJson json = state.pending().deferredCount() > 0
                ? at(state.floorConsumer(), state.floorStream(), state.floorConsumer(), state.floorStream())
                : withPending(state);
        String extended = state.isExtended()
                ? Base64.getEncoder().encodeToString(ConsumerSnapshot.write(state, false, List.of()))
                : "";
        List<Missed> missed = state.missed().stream().map(Missed::of).toList();
        return new ConsumerStateJson(json.delivered, json.ackFloor, json.pending, json.redelivered, extended, missed);
    }

    /** See {@link ConsumerState#isExtended}. */
    public boolean isExtended() {
        return !brokerState.isEmpty();
    }

    private static ConsumerStateJson withPending(ConsumerState state) {
        ConsumerStateJson json =
                at(state.deliveredConsumer(), state.deliveredStream(), state.floorConsumer(), state.floorStream());
        PendingMessages messages = state.pending();
        long consumerSequence = 0;
        for (int entry = messages.first(); entry != PendingMessages.NONE; entry = messages.next(entry)) {
            String sequence = Long.toUnsignedString(messages.sequence(entry));
            // Messages that were deferred may share one.
            consumerSequence = Math.max(consumerSequence + 1, messages.consumerSequence(entry));
            json.pending.put(sequence, new Pending(consumerSequence, messages.time(entry)));
            if (messages.deliveries(entry) > 1) {
                json.redelivered.put(sequence, messages.deliveries(entry) - 1L);
            }
        }
        for (int entry = 0; entry < messages.limit(); entry++) {
            if (messages.isUsed(entry) && !messages.isPending(entry)) {
                json.redelivered.put(
                        Long.toUnsignedString(messages.sequence(entry)), (long) messages.deliveries(entry));
            }
        }
        return json;
    }

    /** A state with these positions, to which pending messages and redeliveries can be added. */
    public static ConsumerStateJson at(
            long deliveredConsumer, long deliveredStream, long floorConsumer, long floorStream) {
        return new ConsumerStateJson(
                new Pair(deliveredConsumer, deliveredStream),
                new Pair(floorConsumer, floorStream),
                new TreeMap<>(),
                new TreeMap<>(),
                "",
                List.of());
    }

    /** @param dueNanos when a delayed NAK ends, or 0; the JSON does not have it */
    public void addPending(long sequence, long consumerSequence, long timeNanos, long dueNanos) {
        Pending message = new Pending(consumerSequence, timeNanos);
        message.due = dueNanos;
        pending.put(Long.toString(sequence), message);
    }

    public void addRedelivered(long sequence, long count) {
        redelivered.put(Long.toString(sequence), count);
    }

    /** Reads a state. */
    public static ConsumerStateJson read(byte[] json) {
        return GoJson.read(json, ConsumerStateJson.class);
    }

    /**
     * Converts to a {@link ConsumerState}.
     *
     * @throws IllegalArgumentException if the values are not a valid state
     */
    public ConsumerState toState() {
        ConsumerState state = new ConsumerState();
        state.restore(isExtended() ? Base64.getDecoder().decode(brokerState) : snapshot());
        brokerMissed.forEach(missed -> state.applyMissed(missed.toCount()));
        return state;
    }

    private byte[] snapshot() {
        Map<Long, Pending> sorted = new TreeMap<>();
        pending.forEach((sequence, one) -> {
            if (one.sequence > 0 && one.sequence <= delivered.consumerSeq) {
                sorted.put(Long.parseLong(sequence), one);
            }
        });
        redelivered.forEach((key, count) -> {
            long sequence = Long.parseLong(key);
            if (count > 0 && sequence > 0 && sequence <= delivered.streamSeq && !pending.containsKey(key)) {
                sorted.put(sequence, new Pending());
            }
        });
        ConsumerSnapshot.Writer writer = new ConsumerSnapshot.Writer(sorted.size());
        writer.head(delivered.consumerSeq, delivered.streamSeq, ackFloor.consumerSeq, ackFloor.streamSeq, 0);
        sorted.forEach((sequence, one) -> {
            long count = redelivered.getOrDefault(Long.toUnsignedString(sequence), 0L);
            writer.message(sequence, one.sequence, one.sequence == 0 ? count : count + 1, one.time, one.due);
        });
        return writer.toBytes();
    }
}
