package dev.natsbroker.broker.jetstream.store;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The producers of a stream, and the secret from which their keys are derived. Owned by the stream's lane; nothing is allocated for a message.
 *
 * <p>A <i>run</i> is a range of a producer's numbers with consecutive sequences. It is logged before its first message, and is <i>open</i>
 * until the log says otherwise: it reaches as far as the store does. So a lone producer logs nothing more, and every prefix of the log gives a
 * table that matches the messages.
 *
 * <p>Forgetting a producer, or its oldest runs, is always safe. Each replica therefore keeps the bounds by itself, and the floors and the
 * numbers that were used up without a message are logged only with the next run.
 *
 * <p>A leader may be without the table, as one of release 0.4.0 is, and then neither closes the open run nor says whose its messages are. So
 * a leader that has producers logs an entry before the first new sequence of each block, and a follower that misses it forgets them all.
 *
 * <pre>
 *   entry      0 u32 | kind u8 | …         little-endian; releases up to 0.4.0 take it for one of consumer 0, and skip it
 *     TABLE    snapshot
 *     RUN      key | first number u64 | first sequence u64 | floor u64      closes the open run, and opens this one
 *     CLOSE    the first sequence after the open run u64
 *     KNOWN    key | last number u64                                        a producer has got its key without storing a message
 *     EXPIRED  key
 *     KEPT                                                                  changes nothing, and shows that the leader has the table
 *     LOST                                                                  never logged: what a follower applies if it misses an entry
 *
 *   snapshot   secret | first number u64 | first sequence u64 of the open run | producer …      empty without a secret
 *   producer   key | has the open run u8 | floor u64 | last u64 | n u32 | n × (first number u64 | first sequence u64 | count u64)
 * </pre>
 */
public final class ProducerTable {
    /** Takes the entries that {@link #replay} reads. */
    public interface Log {
        void append(byte[] entry, int length);

        /** Whether followers would forget the producers if a new sequence were logged now. */
        default boolean needsEntry() {
            return false;
        }
    }

    public static final int SECRET_BYTES = 32;
    static final int PRODUCERS_MAX = 10_000;
    static final int RUNS_MAX = 200_000;

    private static final long PRODUCER_HEAP_BYTES = 300;
    private static final long RUN_HEAP_BYTES = 48;

    private static final byte TABLE = 1;
    private static final byte RUN = 2;
    private static final byte CLOSE = 3;
    private static final byte KNOWN = 4;
    private static final byte EXPIRED = 5;
    private static final byte KEPT = 6;
    private static final byte LOST = 7;

    private static final int HEADER_BYTES = Integer.BYTES + 1;
    private static final int RUN_ENTRY_BYTES = HEADER_BYTES + ProducerKey.BYTES + 3 * Long.BYTES;
    private static final byte[] NO_SECRET = {};
    private static final ByteBuffer NO_SPACE = ByteBuffer.allocate(0);

    private final LongSupplier lastSequence;
    private final Log log;
    private final ProducerKey replayed = new ProducerKey();
    private byte[] secret = NO_SECRET;
    private ByteBuffer entry = NO_SPACE;

    /** The least recently used comes first. */
    private Map<ProducerKey, Producer> producers = Map.of();

    private int runs;

    private @Nullable Producer open;
    private long openNumber;
    private long openSequence;

    /** Only the leader that has opened a run extends it: another replica may know of refusals that this one does not. */
    private boolean mayExtend;

    private @Nullable Producer expected;
    private boolean isExpected;
    private long expectedNumber;

    /** @param lastSequence that of the store */
    public ProducerTable(LongSupplier lastSequence, Log log) {
        this.lastSequence = lastSequence;
        this.log = log;
    }

    // ---- for the stream

    /** Whether the stream has given out keys. */
    public boolean hasSecret() {
        return secret.length > 0;
    }

    /** The secret, not to be changed; empty if there is none. */
    public byte[] secret() {
        return secret;
    }

    /** Called when a stream starts on the store. */
    public void resume() {
        mayExtend = false;
        producers.values().forEach(producer -> producer.isActive = true);
    }

    /** About the heap that it takes. */
    public long heapBytes() {
        return producers.size() * PRODUCER_HEAP_BYTES + runs * RUN_HEAP_BYTES;
    }

    /** Whether it knows no producer. */
    public boolean isEmpty() {
        return producers.isEmpty();
    }

    /** Starts without producers, and logs that. */
    public void reset(byte[] newSecret) {
        replace(allocate(SECRET_BYTES + 2 * Long.BYTES).put(newSecret).array());
    }

    /** Takes the {@link #snapshot} of a store with the same last sequence, and logs that. */
    public void replace(byte[] snapshot) {
        if (hasSecret() || snapshot.length > 0) {
            commit(allocate(HEADER_BYTES + snapshot.length).putInt(0).put(TABLE).put(snapshot));
        }
    }

    /** The producer with that key, which counts as used; null if it is unknown. */
    public @Nullable Producer find(ProducerKey key) {
        Producer producer = producers.get(key);
        if (producer != null) {
            producer.isActive = true;
        }
        return producer;
    }

    /**
     * An unknown producer, whose numbers below {@code number} count as forgotten. It stays unknown, and evicts no other, until it gets a sequence or
     * is {@linkplain #admit admitted}.
     */
    public static Producer unknown(ProducerKey key, long number) {
        return new Producer(key.copy(), number);
    }

    private Producer add(ProducerKey key, long number) {
        if (producers.size() >= PRODUCERS_MAX) {
            evictOne();
        }
        Producer producer = unknown(key, number);
        producers.put(producer.key, producer);
        return producer;
    }

    private void evictOne() {
        Iterator<Producer> oldest = producers.values().iterator();
        Producer first = oldest.next();
        remove(first.equals(open) ? oldest.next() : first);
    }

    private void remove(Producer producer) {
        producers.remove(producer.key);
        runs -= producer.runCount();
        if (producer.equals(open)) {
            open = null;
        }
    }

    /** The highest number of a producer that is used up. */
    public long lastOf(Producer producer) {
        return producer.equals(open) ? Math.max(producer.last, openNumber + openCount() - 1) : producer.last;
    }

    private long openCount() {
        return lastSequence.getAsLong() + 1 - openSequence;
    }

    /** The sequence under which a number was stored; 0 if it was not, or that is forgotten. */
    public long sequenceOf(Producer producer, long number) {
        boolean isInOpenRun = producer.equals(open) && number >= openNumber && number - openNumber < openCount();
        return isInOpenRun ? openSequence + number - openNumber : producer.sequenceOf(number);
    }

    /** Uses up the numbers up to {@code number}, and forgets those below {@code floor}. */
    public void useUp(Producer producer, long number, long floor) {
        producer.last = number;
        runs -= producer.raiseFloor(floor);
    }

    /** Says whose number the store's next sequence is; null if nobody's. */
    public void expect(@Nullable Producer producer, long number) {
        isExpected = producer != null;
        if (producer != null
                && !producer.equals(expected)) { // it rarely changes, and storing a reference incurs a GC write barrier
            expected = producer;
        }
        expectedNumber = number;
    }

    /** Makes a producer known that has no run, and logs that; does nothing if it is known. */
    public void admit(Producer producer) {
        if (!producers.containsKey(producer.key)) {
            logSecretIfEmpty();
            commit(producer.key.write(begin(KNOWN)).putLong(producer.last));
        }
    }

    /** Precedes the first producer, because a replica that ran an older release meanwhile has skipped the secret. */
    private void logSecretIfEmpty() {
        if (isEmpty()) {
            reset(secret);
        }
    }

    /** Removes the producers that every call has found unused for {@code idleNanos}, and logs that. */
    public void expire(long nowNanos, long idleNanos) {
        for (Producer producer : List.copyOf(producers.values())) {
            if (producer.isActive) {
                producer.isActive = false;
                producer.idleSinceNanos = nowNanos;
            } else if (nowNanos - producer.idleSinceNanos >= idleNanos) {
                commit(producer.key.write(begin(EXPIRED)));
            }
        }
    }

    // ---- for the store

    /** Called before the store logs anything that advances its last sequence, once nothing can refuse that any more. */
    public void beforeAdvance() {
        Producer producer = expected;
        if (isExpected && producer != null) {
            isExpected = false;
            if (!mayExtend || !producer.equals(open) || expectedNumber != openNumber + openCount()) {
                logSecretIfEmpty();
                commit(producer.key
                        .write(begin(RUN))
                        .putLong(expectedNumber)
                        .putLong(lastSequence.getAsLong() + 1)
                        .putLong(producer.floor));
                mayExtend = true;
            }
        } else if (open != null) {
            commit(begin(CLOSE).putLong(lastSequence.getAsLong() + 1));
        }
        if (!isEmpty() && log.needsEntry()) {
            commit(begin(KEPT));
        }
    }

    /** The entry by which a follower forgets all producers. */
    public static byte[] lostEntry() {
        return allocate(HEADER_BYTES).putInt(0).put(LOST).array();
    }

    private ByteBuffer begin(byte kind) {
        return emptyEntry().putInt(0).put(kind);
    }

    private ByteBuffer emptyEntry() {
        if (entry.capacity() == 0) {
            entry = allocate(RUN_ENTRY_BYTES);
        }
        return entry.clear();
    }

    private void commit(ByteBuffer written) {
        log.append(written.array(), written.position());
        apply(written.flip());
    }

    /** Applies an entry of the log. It does not depend on how far the store is. */
    public void replay(byte[] bytes, int offset, int length) {
        if (length > RUN_ENTRY_BYTES) {
            apply(ByteBuffer.wrap(bytes, offset, length).order(ByteOrder.LITTLE_ENDIAN));
        } else {
            apply(emptyEntry().put(bytes, offset, length).flip());
        }
    }

    private void apply(ByteBuffer in) {
        byte kind = in.position(in.position() + Integer.BYTES).get();
        if (kind == TABLE) {
            restore(in);
        } else if (hasSecret()) { // otherwise this replica has lost the table
            switch (kind) {
                case RUN -> openRun(replayed.read(in), in.getLong(), in.getLong(), in.getLong());
                case CLOSE -> closeRun(in.getLong());
                case KNOWN -> know(replayed.read(in), in.getLong());
                case EXPIRED -> forget(replayed.read(in));
                case KEPT -> {}
                case LOST -> forgetAll();
                default -> throw new IllegalArgumentException("Producer entry of kind " + kind + " is unknown");
            }
        }
    }

    private void openRun(ProducerKey key, long number, long sequence, long floor) {
        closeRun(sequence);
        Producer producer = producers.get(key);
        if (producer != null && number < producer.firstFree()) { // the leader has forgotten what this replica knows
            remove(producer);
            producer = null;
        }
        open = producer == null ? add(key, number) : producer;
        useUp(open, number - 1, floor);
        openNumber = number;
        openSequence = sequence;
    }

    private void closeRun(long nextSequence) {
        Producer producer = open;
        long count = nextSequence - openSequence;
        open = null;
        if (producer == null || count <= 0) {
            return;
        }
        producer.last = Math.max(producer.last, openNumber + count - 1);
        if (openNumber + count > producer.floor) {
            producer.addRun(openNumber, openSequence, count);
            if (++runs > RUNS_MAX) {
                dropOldestRuns();
            }
        }
    }

    /** Drops many at once, because the search passes the producers that have none. */
    private void dropOldestRuns() {
        int kept = RUNS_MAX - RUNS_MAX / 8;
        for (Iterator<Producer> oldest = producers.values().iterator(); runs > kept; ) {
            runs -= oldest.next().dropRuns(runs - kept);
        }
    }

    private void know(ProducerKey key, long last) {
        if (producers.get(key) == null) {
            add(key, last + 1);
        }
    }

    private void forget(ProducerKey key) {
        Producer producer = producers.get(key);
        if (producer != null) {
            remove(producer);
        }
    }

    /** Forgets all producers without logging that, because the table may not match the messages. Their repeats are refused from then on. */
    public void forgetAll() {
        if (!isEmpty()) {
            producers.clear();
        }
        runs = 0;
        open = null;
    }

    /** The whole table; it contains the secret. */
    public byte[] snapshot() {
        if (!hasSecret()) {
            return NO_SECRET;
        }
        ByteBuffer out = allocate(SECRET_BYTES
                + 2 * Long.BYTES
                + producers.size() * (ProducerKey.BYTES + 1 + Producer.BYTES)
                + runs * Producer.RUN_BYTES);
        out.put(secret).putLong(openNumber).putLong(openSequence);
        for (Producer producer : producers.values()) {
            producer.write(producer.key.write(out).put((byte) (producer.equals(open) ? 1 : 0)));
        }
        return out.array();
    }

    /** Takes a {@link #snapshot} without logging that. */
    public void restore(byte[] snapshot) {
        restore(ByteBuffer.wrap(snapshot).order(ByteOrder.LITTLE_ENDIAN));
    }

    private void restore(ByteBuffer in) {
        secret = in.hasRemaining() ? new byte[SECRET_BYTES] : NO_SECRET;
        forgetAll();
        producers = hasSecret() ? new LinkedHashMap<>(4, 0.75f, true) : Map.of();
        if (hasSecret()) {
            openNumber = in.get(secret).getLong();
            openSequence = in.getLong();
        }
        while (in.hasRemaining()) {
            ProducerKey key = new ProducerKey().read(in);
            boolean isOpen = in.get() != 0;
            Producer producer = Producer.read(key, in);
            producers.put(key, producer);
            runs += producer.runCount();
            open = isOpen ? producer : open;
        }
    }

    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
