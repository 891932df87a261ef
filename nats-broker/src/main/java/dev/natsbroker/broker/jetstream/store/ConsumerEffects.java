package dev.natsbroker.broker.jetstream.store;

import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.MissCount;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.UUID;

/**
 * Buffers the changes of a {@link ConsumerState} until they are logged: one effect for a whole round of deliveries and
 * acknowledgements. Owned by the stream's lane.
 *
 * <pre>
 * effect = record*            numbers are varints of 7 bits per byte, low bits first; times have 8 bytes, high byte first
 *
 * record:  1 START       first sequence, end of the skip list (or 0)
 *          2 TIME        time                                      for the records after it, and the acknowledgements since the last one
 *          3 DELIVERED   first sequence, count                     for the first time; consecutive; pending
 *          4 DONE        first sequence, count                     the same without acknowledgements
 *          5 AGAIN       sequence                                  redelivered
 *          6 ACKED       first sequence, count                     acknowledged, terminated, or gone; consecutive
 *          7 ACKED_ALL   sequence, consumer sequence               with all before it
 *          8 DELAYED     sequence, time                            negatively acknowledged
 *          9 PROGRESS    sequence                                  the ack wait restarts
 *         10 EXHAUSTED   sequence                                  max_deliver is reached
 *         11 FLOOR       sequence                                  the new first sequence of the stream
 *         12 CEILING     sequence                                  the new last sequence: the stream has lost later messages
 *         13 CLOCK_SET   time, time                                all times shift by the first, capped at the second
 *         14 EXTENDED    0                                         precedes the first of the following records
 *         15 DEFERRED    sequence                                  passed or redriven, and not delivered yet
 *         16 RELEASED    sequence                                  a deferred message is delivered
 *         17 DEAD        sequence, three texts                     id, cause and message of its dead letter; each a length and UTF-8
 *         18 RECEIPT     1 if settled or 0, 16 bytes               the digest of a stored dead letter
 *         19 EXCLUDED    sequence                                  stored again for another consumer, by release 0.3.0
 *         20 KEPT        sequence, time, 16 bytes,                 a copy of a pending message; the digest of its dead letter, or zeros;
 *                        three lengths, bytes                      those of subject, headers and all bytes
 *         21 MISSED      cause, count, time, time                  the new total of a cause, its first and its last miss; since 0.5.0
 * </pre>
 */
final class ConsumerEffects {
    static final int START = 1;
    static final int TIME = 2;
    static final int DELIVERED = 3;
    static final int DONE = 4;
    static final int AGAIN = 5;
    static final int ACKED = 6;
    static final int ACKED_ALL = 7;
    static final int DELAYED = 8;
    static final int PROGRESS = 9;
    static final int EXHAUSTED = 10;
    static final int FLOOR = 11;
    static final int CEILING = 12;
    static final int CLOCK_SET = 13;
    static final int EXTENDED = 14;
    static final int DEFERRED = 15;
    static final int RELEASED = 16;
    static final int DEAD = 17;
    static final int RECEIPT = 18;
    static final int EXCLUDED = 19;
    static final int KEPT = 20;
    static final int MISSED = 21;

    /** Longer runs are split, so that damaged bytes cannot represent billions of messages. */
    static final int RUN_MAX = 1 << 16;

    private static final int RECORD_LENGTH_MAX = 24;
    private static final int FIRST_CAPACITY = 64;
    private static final int IDLE_CAPACITY_MAX = 256 << 10;
    private static final byte[] NO_BYTES = {};
    private static final UUID NO_DIGEST = new UUID(0, 0);

    private Runnable onFirstRecord = () -> {};
    private byte[] bytes = NO_BYTES;
    private int length;
    private long time;
    private int runKind;
    private long runFirst;
    private long runCount;
    private boolean runMayFall;

    void onFirstRecord(Runnable listener) {
        onFirstRecord = listener;
    }

    boolean isEmpty() {
        return length == 0 && runKind == 0;
    }

    /** Logs the buffered records as one effect. */
    void moveTo(ConsumerStore store) {
        endRun();
        if (length > 0) {
            store.log(bytes, 0, length);
            bytes = bytes.length > IDLE_CAPACITY_MAX ? NO_BYTES : bytes;
            length = 0;
            time = 0;
        }
    }

    void clear() {
        runKind = 0;
        length = 0;
        time = 0;
    }

    /**
     * Adds {@code sequence} to a run of consecutive sequences, which is applied in ascending order.
     *
     * @param mayFall whether order is irrelevant in a run that starts here, so that it may grow downward, as in a purge
     */
    void run(int kind, long sequence, boolean mayFall) {
        boolean grows = runKind == kind && runCount < RUN_MAX;
        if (grows && sequence == runFirst + runCount) {
            runCount++;
        } else if (grows && runMayFall && sequence == runFirst - 1) {
            runFirst--;
            runCount++;
        } else {
            beforeRecord();
            runKind = kind;
            runFirst = sequence;
            runCount = 1;
            runMayFall = mayFall;
        }
    }

    /** The same for each of {@code count} consecutive sequences. */
    void run(int kind, long first, long count, boolean mayFall) {
        long end = first + count;
        for (long next = first; next < end; ) {
            run(kind, next++, mayFall);
            long more = Math.min(end - next, RUN_MAX - runCount);
            runCount += more;
            next += more;
        }
    }

    void record(int kind, long sequence) {
        begin(kind);
        putVarint(sequence);
    }

    void record(int kind, long sequence, long second) {
        begin(kind);
        putVarint(sequence);
        putVarint(second);
    }

    void delayed(long sequence, long due) {
        begin(DELAYED);
        putVarint(sequence);
        putTime(due);
    }

    void dead(long sequence, DeadLetterState.Failure failure) {
        record(DEAD, sequence);
        putText(failure.id());
        putText(failure.cause());
        putText(failure.message());
    }

    private void putText(String text) {
        putBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private void putBytes(byte[] more) {
        reserve(Varints.LENGTH_MAX + more.length);
        putVarint(more.length);
        System.arraycopy(more, 0, bytes, length, more.length);
        length += more.length;
    }

    private void reserve(int more) {
        if (bytes.length - length < more) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + more));
        }
    }

    void receipt(UUID digest, boolean isSettled) {
        record(RECEIPT, isSettled ? 1 : 0);
        putDigest(digest);
    }

    private void putDigest(UUID digest) {
        putTime(digest.getMostSignificantBits());
        putTime(digest.getLeastSignificantBits());
    }

    void kept(KeptMessage message) {
        record(KEPT, message.sequence());
        reserve(3 * Long.BYTES + 2 * Varints.LENGTH_MAX);
        putTime(message.timeNanos());
        putDigest(Objects.requireNonNullElse(message.deadLetter(), NO_DIGEST));
        putVarint(message.subjectLength());
        putVarint(message.headersLength());
        putBytes(message.bytes());
    }

    /** Reads what follows the sequence of a KEPT record. */
    static KeptMessage readKept(long sequence, Varints.Reader in) {
        long time = in.readLong();
        UUID digest = new UUID(in.readLong(), in.readLong());
        int subjectLength = (int) in.read();
        int headersLength = (int) in.read();
        return new KeptMessage(
                sequence, time, in.readBytes(), subjectLength, headersLength, digest.equals(NO_DIGEST) ? null : digest);
    }

    void missed(MissCount missed) {
        record(MISSED, missed.cause().ordinal(), missed.count());
        reserve(2 * Long.BYTES);
        putTime(missed.firstNanos());
        putTime(missed.lastNanos());
    }

    /** Reads what follows the cause of a MISSED record. */
    static MissCount readMissed(long cause, Varints.Reader in) {
        if (cause < 0 || cause >= MissCause.ALL.size()) {
            throw new IllegalArgumentException("Unknown cause " + cause + " of missed messages");
        }
        return new MissCount(MissCause.ALL.get((int) cause), in.read(), in.readLong(), in.readLong());
    }

    byte[] toBytes() {
        endRun();
        return Arrays.copyOf(bytes, length);
    }

    void clockSet(long movedNanos, long latest) {
        begin(CLOCK_SET);
        putTime(movedNanos);
        putTime(latest);
    }

    /** The time of the records that follow. */
    void time(long nanos) {
        if (nanos != time || length == 0) {
            begin(TIME);
            putTime(nanos);
            time = nanos;
        }
    }

    /** Records the time of the preceding acks, which are processed without reading the clock. */
    void timeOfAcks(long nanos) {
        if (!isEmpty()) {
            begin(TIME);
            putTime(nanos);
            time = nanos;
        }
    }

    private void endRun() {
        int kind = runKind;
        if (kind != 0) {
            runKind = 0;
            record(kind, runFirst, runCount);
        }
    }

    private void beforeRecord() {
        if (isEmpty()) {
            onFirstRecord.run();
        }
        endRun();
    }

    private void begin(int kind) {
        beforeRecord();
        if (bytes.length - length < RECORD_LENGTH_MAX) {
            bytes = Arrays.copyOf(bytes, Math.max(FIRST_CAPACITY, bytes.length * 2));
        }
        bytes[length++] = (byte) kind;
    }

    private void putVarint(long value) {
        length = Varints.put(value, bytes, length);
    }

    private void putTime(long nanos) {
        for (int shift = 56; shift >= 0; shift -= 8) {
            bytes[length++] = (byte) (nanos >>> shift);
        }
    }
}
