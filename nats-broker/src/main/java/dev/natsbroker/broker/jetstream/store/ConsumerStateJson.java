package dev.natsbroker.broker.jetstream.store;

import dev.natsbroker.broker.json.GoJsonReader;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;

/**
 * A consumer's state in the JSON format of nats-server's backups: the delivered sequences, the ack floor, the pending messages with their
 * timestamps, and the redelivery counts. An exhausted message appears only in the redelivery counts. Filled by the parser, or from a state.
 */
public final class ConsumerStateJson implements JsonWritable {
    /** The JSON mapping. */
    public static final JsonType<ConsumerStateJson> JSON;

    private static final JsonFields<Pair, Pair> PAIR = JsonFields.<Pair, Pair>of()
            .field("consumer_seq", JsonType.UINT64, pair -> pair.consumer, (pair, value) -> pair.consumer = value)
            .field("stream_seq", JsonType.UINT64, pair -> pair.stream, (pair, value) -> pair.stream = value)
            .build();

    private static final JsonFields<Pending, Pending> PENDING = JsonFields.<Pending, Pending>of()
            .field("Sequence", JsonType.UINT64, one -> one.sequence, (one, value) -> one.sequence = value)
            .field("Timestamp", JsonType.INT64, one -> one.time, (one, value) -> one.time = value)
            .build();

    private static final JsonFields<ConsumerStateJson, ConsumerStateJson> FIELDS =
            JsonFields.<ConsumerStateJson, ConsumerStateJson>of()
                    .field("delivered", pair(), state -> state.delivered, (state, value) -> state.delivered = value)
                    .field("ack_floor", pair(), state -> state.floor, (state, value) -> state.floor = value)
                    .optional(
                            "pending",
                            JsonType.mapOf(JsonType.object(PENDING, Pending::new, one -> one)),
                            state -> state.pending,
                            (state, value) -> state.pending = value)
                    .optional(
                            "redelivered",
                            JsonType.mapOf(JsonType.UINT64),
                            state -> state.redelivered,
                            (state, value) -> state.redelivered = value)
                    .optional(
                            "broker_state",
                            JsonType.TEXT,
                            state -> state.extended,
                            (state, value) -> state.extended = value)
                    .build();

    static {
        JSON = JsonType.object(FIELDS, ConsumerStateJson::new, state -> state);
    }

    private Pair delivered = new Pair();
    private Pair floor = new Pair();
    private Map<String, Pending> pending = new TreeMap<>();
    private Map<String, Long> redelivered = new TreeMap<>();

    /** The snapshot of an extended state in Base64, which replaces the other fields. */
    private String extended = "";

    /** Creates the state of a consumer that has not started. */
    public ConsumerStateJson() {}

    private static JsonType<Pair> pair() {
        return JsonType.object(PAIR, Pair::new, pair -> pair);
    }

    /** Captures a consumer's current state. Called on its lane. */
    public static ConsumerStateJson of(ConsumerState state) {
        // A server that knows no deferred messages continues at the ack floor, and so loses none of them.
        ConsumerStateJson json = state.pending().deferredCount() > 0
                ? at(state.floorConsumer(), state.floorStream(), state.floorConsumer(), state.floorStream())
                : withPending(state);
        if (state.isExtended()) {
            json.extended = Base64.getEncoder().encodeToString(state.snapshot());
        }
        return json;
    }

    /** See {@link ConsumerState#isExtended}. */
    public boolean isExtended() {
        return !extended.isEmpty();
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
        ConsumerStateJson json = new ConsumerStateJson();
        json.delivered = new Pair(deliveredConsumer, deliveredStream);
        json.floor = new Pair(floorConsumer, floorStream);
        return json;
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
        return GoJsonReader.read(json, GoJsonReader.Unknown.IGNORE, FIELDS, new ConsumerStateJson());
    }

    /**
     * Converts to a {@link ConsumerState}.
     *
     * @throws IllegalArgumentException if the values are not a valid state
     */
    public ConsumerState toState() {
        ConsumerState state = new ConsumerState();
        state.restore(isExtended() ? Base64.getDecoder().decode(extended) : snapshot());
        return state;
    }

    private byte[] snapshot() {
        Map<Long, Pending> sorted = new TreeMap<>();
        pending.forEach((sequence, one) -> {
            if (one.sequence > 0 && one.sequence <= delivered.consumer) {
                sorted.put(Long.parseLong(sequence), one);
            }
        });
        redelivered.forEach((key, count) -> {
            long sequence = Long.parseLong(key);
            if (count > 0 && sequence > 0 && sequence <= delivered.stream && !pending.containsKey(key)) {
                sorted.put(sequence, new Pending());
            }
        });
        ConsumerSnapshot.Writer writer = new ConsumerSnapshot.Writer(sorted.size());
        writer.head(delivered.consumer, delivered.stream, floor.consumer, floor.stream, 0);
        sorted.forEach((sequence, one) -> {
            long count = redelivered.getOrDefault(Long.toUnsignedString(sequence), 0L);
            writer.message(sequence, one.sequence, one.sequence == 0 ? count : count + 1, one.time, one.due);
        });
        return writer.toBytes();
    }

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }

    private static final class Pair {
        private long consumer;
        private long stream;

        Pair() {}

        Pair(long consumer, long stream) {
            this.consumer = consumer;
            this.stream = stream;
        }
    }

    private static final class Pending {
        private long sequence;
        private long time;
        private long due;

        Pending() {}

        Pending(long sequence, long time) {
            this.sequence = sequence;
            this.time = time;
        }
    }
}
