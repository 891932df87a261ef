package dev.natsbroker.broker.jetstream.store;

import dev.natsbroker.broker.jetstream.model.MissCount;
import java.util.Arrays;
import java.util.Collection;
import java.util.zip.CRC32C;

/**
 * The binary format of a {@link ConsumerState}.
 *
 * <pre>
 * "NBC" version=1 to 4
 * delivered consumer, delivered stream, floor consumer, floor stream, skip until     varints
 * number of messages                                                                 varint
 * each, sorted:  sequence - last one, consumer sequence (0: exhausted), deliveries   varints
 *                time, due                                                           8 bytes each
 * versions 2, 4:  time of the last delivery, of the last acknowledgement             8 bytes each
 * versions 3, 4:  records of {@link ConsumerEffects} for deferred messages, dead letters and missed messages
 * CRC-32C of all before                                                              4 bytes, high byte first
 * </pre>
 */
final class ConsumerSnapshot {
    private static final byte[] MAGIC = {'N', 'B', 'C', 1};
    private static final int VERSION_AT = 3;
    private static final byte WITH_TIMES = 2;

    /** Added to the version of an extended state. */
    private static final byte EXTENDED = 2;

    private static final int CRC_LENGTH = 4;
    private static final int MESSAGE_LENGTH_MIN = 3 + 2 * Long.BYTES;
    private static final int MESSAGE_LENGTH_MAX = 3 * Varints.LENGTH_MAX + 2 * Long.BYTES;
    private static final int HEAD_LENGTH_MAX = MAGIC.length + 6 * Varints.LENGTH_MAX + 2 * Long.BYTES + CRC_LENGTH;
    private static final int FIELDS = 5;

    long deliveredConsumer;
    long deliveredStream;
    long floorConsumer;
    long floorStream;
    long skipUntil;
    boolean hasTimes;
    byte[] extension = {};
    private boolean isExtended;
    long lastDeliveryNanos;
    long lastAckNanos;
    /** Sequence, consumer sequence, deliveries, time and due of each message. */
    private long[] messages = {};

    private ConsumerSnapshot() {}

    /** Writes a snapshot, the header first, then the messages in ascending sequence order. */
    static final class Writer {
        private byte[] bytes;
        private final int count;
        private int at;
        private long last;

        Writer(int count) {
            this.count = count;
            this.bytes = new byte[HEAD_LENGTH_MAX + count * MESSAGE_LENGTH_MAX];
            System.arraycopy(MAGIC, 0, bytes, 0, MAGIC.length);
            this.at = MAGIC.length;
        }

        void head(long deliveredConsumer, long deliveredStream, long floorConsumer, long floorStream, long skipUntil) {
            at = Varints.put(deliveredConsumer, bytes, at);
            at = Varints.put(deliveredStream, bytes, at);
            at = Varints.put(floorConsumer, bytes, at);
            at = Varints.put(floorStream, bytes, at);
            at = Varints.put(skipUntil, bytes, at);
            at = Varints.put(count, bytes, at);
        }

        void message(long sequence, long consumerSequence, long deliveries, long time, long due) {
            at = Varints.put(sequence - last, bytes, at);
            at = Varints.put(consumerSequence, bytes, at);
            at = Varints.put(deliveries, bytes, at);
            at = putLong(time, bytes, at);
            at = putLong(due, bytes, at);
            last = sequence;
        }

        void times(long lastDeliveryNanos, long lastAckNanos) {
            bytes[VERSION_AT] = WITH_TIMES;
            at = putLong(lastDeliveryNanos, bytes, at);
            at = putLong(lastAckNanos, bytes, at);
        }

        void extension(byte[] records) {
            bytes = Arrays.copyOf(bytes, at + records.length + CRC_LENGTH);
            bytes[VERSION_AT] += EXTENDED;
            System.arraycopy(records, 0, bytes, at, records.length);
            at += records.length;
        }

        byte[] toBytes() {
            long crc = crc(bytes, at);
            for (int shift = 24; shift >= 0; shift -= 8) {
                bytes[at++] = (byte) (crc >>> shift);
            }
            return Arrays.copyOf(bytes, at);
        }
    }

    static byte[] write(ConsumerState state, boolean withTimes, Collection<MissCount> missed) {
        PendingMessages pending = state.pending();
        int[] entries = sorted(pending);
        Writer writer = new Writer(entries.length);
        writer.head(
                state.deliveredConsumer(),
                state.deliveredStream(),
                state.floorConsumer(),
                state.floorStream(),
                state.skipUntil());
        for (int entry : entries) {
            writer.message(
                    pending.sequence(entry),
                    pending.consumerSequence(entry),
                    pending.deliveries(entry),
                    pending.time(entry),
                    pending.due(entry));
        }
        if (withTimes) {
            writer.times(state.lastDeliveryNanos(), state.lastAckNanos());
        }
        if (state.isExtended() || !missed.isEmpty()) {
            ConsumerEffects records = state.isExtended() ? extensionOf(state) : new ConsumerEffects();
            missed.forEach(records::missed);
            writer.extension(records.toBytes());
        }
        return writer.toBytes();
    }

    private static ConsumerEffects extensionOf(ConsumerState state) {
        ConsumerEffects records = new ConsumerEffects();
        records.record(ConsumerEffects.EXTENDED, 0);
        PendingMessages pending = state.pending();
        for (int entry = pending.first(); entry != PendingMessages.NONE; entry = pending.next(entry)) {
            if (pending.isDeferred(entry)) {
                records.record(ConsumerEffects.DEFERRED, pending.sequence(entry));
            }
        }
        state.extended().writeTo(records, state.deliveredStream());
        return records;
    }

    /** The records may come from a client's archive, so they must not change what the rest has established. */
    private static void checkExtension(Varints.Reader in, long delivered) {
        int previous = 0;
        while (in.hasMore()) {
            int kind = in.readByte();
            require(
                    kind >= previous
                            && (previous > 0 || kind == ConsumerEffects.EXTENDED || kind == ConsumerEffects.MISSED),
                    "its records are out of order");
            previous = kind;
            long sequence = in.read();
            switch (kind) {
                case ConsumerEffects.EXTENDED, ConsumerEffects.EXCLUDED -> {}
                case ConsumerEffects.DEFERRED ->
                    require(sequence > 0 && sequence <= delivered, "a deferred message is out of range");
                case ConsumerEffects.DEAD ->
                    require(
                            (in.readText() + in.readText() + in.readText())
                                    .chars()
                                    .allMatch(c -> c >= ' '),
                            "a failure has control characters");
                case ConsumerEffects.RECEIPT -> {
                    in.readLong();
                    in.readLong();
                }
                case ConsumerEffects.KEPT -> ConsumerEffects.readKept(sequence, in);
                case ConsumerEffects.MISSED -> ConsumerEffects.readMissed(sequence, in);
                default -> require(false, "it has the record " + kind);
            }
        }
    }

    private static int[] sorted(PendingMessages pending) {
        int[] entries = new int[pending.pendingCount() + pending.exhaustedCount()];
        int found = 0;
        long[] exhausted = new long[pending.exhaustedCount()];
        for (int entry = 0; entry < pending.limit(); entry++) {
            if (pending.isUsed(entry) && !pending.isPending(entry)) {
                exhausted[found++] = pending.sequence(entry);
            }
        }
        Arrays.sort(exhausted);
        int next = 0;
        int entry = pending.first();
        for (int i = 0; i < entries.length; i++) {
            boolean isExhausted = next < exhausted.length
                    && (entry == PendingMessages.NONE || exhausted[next] < pending.sequence(entry));
            if (isExhausted) {
                entries[i] = pending.find(exhausted[next++]);
            } else {
                entries[i] = entry;
                entry = pending.next(entry);
            }
        }
        return entries;
    }

    private static int putLong(long value, byte[] bytes, int offset) {
        int at = offset;
        for (int shift = 56; shift >= 0; shift -= 8) {
            bytes[at++] = (byte) (value >>> shift);
        }
        return at;
    }

    private static long crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return crc.getValue();
    }

    /** Parses and validates a snapshot; throws IllegalArgumentException with the reason. */
    static ConsumerSnapshot read(byte[] bytes) {
        int end = bytes.length - CRC_LENGTH;
        if (end < MAGIC.length || !Arrays.equals(bytes, 0, 3, MAGIC, 0, 3)) {
            throw new IllegalArgumentException("Not a snapshot of a consumer");
        }
        if (bytes[VERSION_AT] < MAGIC[VERSION_AT] || bytes[VERSION_AT] > WITH_TIMES + EXTENDED) {
            throw new IllegalArgumentException("Snapshot of a consumer has the unknown version " + bytes[VERSION_AT]);
        }
        long crc = new Varints.Reader(bytes, end - CRC_LENGTH, 2 * CRC_LENGTH).readLong() & 0xFFFF_FFFFL;
        if (crc != crc(bytes, end)) {
            throw new IllegalArgumentException("Snapshot of a consumer is damaged: its checksum is wrong");
        }
        ConsumerSnapshot read = new ConsumerSnapshot();
        read.isExtended = bytes[VERSION_AT] > WITH_TIMES;
        read.hasTimes = bytes[VERSION_AT] == (read.isExtended ? WITH_TIMES + EXTENDED : WITH_TIMES);
        Varints.Reader in = new Varints.Reader(bytes, MAGIC.length, end - MAGIC.length);
        read.read(in);
        read.extension = Arrays.copyOfRange(bytes, end - in.left(), end);
        checkExtension(in, read.deliveredStream);
        return read;
    }

    private void read(Varints.Reader in) {
        deliveredConsumer = in.read();
        deliveredStream = in.read();
        floorConsumer = in.read();
        floorStream = in.read();
        skipUntil = in.read();
        long count = in.read();
        require(
                floorConsumer <= deliveredConsumer && floorStream <= deliveredStream,
                "the floor is above the deliveries");
        require(count <= in.left() / MESSAGE_LENGTH_MIN, "it has too few bytes for " + count + " messages");
        messages = new long[(int) count * FIELDS];
        long lastConsumer = 0;
        int shared = isExtended ? 1 : 0; // a deferred message has the consumer sequence of the next delivery
        long sequence = 0;
        for (int at = 0; at < messages.length; at += FIELDS) {
            long step = in.read();
            sequence += step;
            require(step > 0 && sequence > 0 && sequence <= deliveredStream, "sequences are not ascending");
            messages[at] = sequence;
            messages[at + 1] = in.read();
            messages[at + 2] = in.read();
            messages[at + 3] = in.readLong();
            messages[at + 4] = in.readLong();
            require(messages[at + 2] > 0 && messages[at + 2] <= Integer.MAX_VALUE, "a message was never delivered");
            if (messages[at + 1] != 0) {
                require(
                        messages[at + 1] > lastConsumer - shared && messages[at + 1] <= deliveredConsumer + shared,
                        "consumer sequences are not ascending");
                lastConsumer = messages[at + 1];
            }
        }
        if (hasTimes) {
            lastDeliveryNanos = in.readLong();
            lastAckNanos = in.readLong();
        }
        require(in.hasMore() == isExtended, "it has too many bytes");
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException("Snapshot of a consumer is damaged: " + otherwise);
        }
    }

    /** Replaces all entries. */
    void fill(PendingMessages pending) {
        pending.clear();
        Integer[] byTime = new Integer[messages.length / FIELDS];
        Arrays.setAll(byTime, i -> i * FIELDS);
        for (int at = 0; at < messages.length; at += FIELDS) {
            pending.add(messages[at], messages[at + 1], messages[at + 3], (int) messages[at + 2]);
        }
        // Sorted by time, the order that the wait lists require.
        Arrays.sort(byTime, (a, b) -> Long.compare(messages[a + 3], messages[b + 3]));
        for (int at : byTime) {
            int entry = pending.find(messages[at]);
            if (pending.isPending(entry)) {
                pending.progress(entry, messages[at + 3]);
                if (messages[at + 4] != 0) {
                    pending.delay(entry, messages[at + 4]);
                }
            }
        }
    }
}
