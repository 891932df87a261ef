package dev.natsbroker.broker.jetstream.store.memory;

import dev.natsbroker.broker.jetstream.store.DedupeTable;
import dev.natsbroker.broker.jetstream.store.MessageIdTable;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.ProducerTable;
import dev.natsbroker.broker.jetstream.store.Purge;
import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import dev.natsbroker.broker.jetstream.store.RemovalListener;
import dev.natsbroker.broker.jetstream.store.StoreDamage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectListing;
import dev.natsbroker.broker.jetstream.store.SubjectTable;
import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The messages of a stream whose storage is {@code memory}. Owned by the stream's lane. Nothing is persisted. */
public final class MemoryStreamStore implements StreamStore {
    /** What the accounting adds for each message (memory = subject + headers + payload + 16). */
    private static final int OVERHEAD = 16;

    /** The index memory for each message, and for each subject including its name. */
    private static final int INDEX_BYTES = 16;

    private static final int SUBJECT_BYTES = 96;

    /** Smaller changes of heap usage are not reported. */
    private static final long HEAP_STEP = 4 << 10;

    private static final byte[] REST = {'>'};

    private final SequenceIndex index = new SequenceIndex();
    private final SubjectTable subjects;
    private final DedupeTable ids;
    private final ProducerTable producers = new ProducerTable(this::lastSequence, (entry, length) -> {});
    private final MessageBlocks blocks = new MessageBlocks(new Places());
    private final MessageSearch search;
    private final LongConsumer heap;
    private final StoredMessage removed = new StoredMessage();
    private @Nullable RemovalListener listener;
    private long bytes;
    private byte[] note = {};
    private long first;
    private long last;
    private long lastTimeNanos;
    private long reportedHeapBytes;
    private long erasures;

    /**
     * Creates an empty store.
     *
     * @param seed the hash seed for subjects; a secret seed prevents clients from choosing subjects that all collide
     */
    public MemoryStreamStore(long seed) {
        this(seed, change -> {});
    }

    /** Creates an empty store that notifies {@code heap} when its heap usage changes. */
    public MemoryStreamStore(long seed, LongConsumer heap) {
        this.heap = heap;
        this.subjects = new SubjectTable(seed);
        this.ids = new DedupeTable(seed);
        this.search = new MessageSearch(index, subjects, blocks);
    }

    @Override
    public long messages() {
        return index.size();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public long firstSequence() {
        return first;
    }

    @Override
    public long lastSequence() {
        return last;
    }

    @Override
    public long firstTimeNanos() {
        return messages() == 0 ? 0 : blocks.timeNanos(index.place(first));
    }

    @Override
    public long lastTimeNanos() {
        return lastTimeNanos;
    }

    @Override
    public long subjectCount() {
        return subjects.size();
    }

    @Override
    public long sizeOf(int subjectLength, int headersLength, int payloadLength) {
        return (long) OVERHEAD + subjectLength + headersLength + payloadLength;
    }

    /** @throws IllegalArgumentException if the message's sequence is not last + 1 */
    @Override
    public void append(NewMessage message) {
        long sequence = message.sequence;
        if (sequence != last + 1) {
            throw new IllegalArgumentException("sequence " + sequence + " does not follow " + last);
        }
        int id = subjects.find(message.subject, message.subjectOffset, message.subjectLength);
        long previous = id == SubjectTable.NONE ? 0 : subjects.last(id);
        long place = blocks.put(message, previous);
        producers.beforeAdvance();
        if (previous != 0) {
            blocks.next(index.place(previous), sequence);
            subjects.addTo(id, sequence);
        } else {
            id = subjects.add(message.subject, message.subjectOffset, message.subjectLength, sequence);
        }
        index.append(sequence, place, id);
        if (messages() == 1) {
            first = sequence;
        }
        last = sequence;
        lastTimeNanos = message.timeNanos;
        bytes += sizeOf(message.subjectLength, message.headersLength, message.payloadLength);
        reportHeap(HEAP_STEP);
    }

    private long subjectBytes() {
        return Math.max((long) subjects.size() * SUBJECT_BYTES, subjects.bytes());
    }

    private void reportHeap(long step) {
        long taken = blocks.heldBytes() + index.size() * INDEX_BYTES + subjectBytes();
        long change = taken - reportedHeapBytes;
        if (Math.abs(change) >= step) {
            reportedHeapBytes = taken;
            heap.accept(change);
        }
    }

    @Override
    public void skipTo(long sequence, long timeNanos) {
        if (sequence > last) {
            producers.beforeAdvance();
            goOnAfter(sequence);
            lastTimeNanos = timeNanos == 0 ? lastTimeNanos : timeNanos;
        }
    }

    private void goOnAfter(long sequence) {
        last = sequence;
        if (messages() == 0) {
            first = sequence + 1;
        }
    }

    @Override
    public long erasures() {
        return erasures;
    }

    @Override
    public boolean remove(long sequence, boolean erase) {
        long place = index.place(sequence);
        if (place == 0) {
            return false;
        }
        blocks.show(place, removed);
        byte[] buffer = removed.buffer();
        int offset = removed.subjectOffset();
        int length = removed.subjectLength();
        if (erase) {
            erasures++;
            buffer = Arrays.copyOfRange(buffer, offset, offset + length);
            offset = 0;
        }
        long before = bytes();
        take(sequence, place, erase);
        if (listener != null) {
            listener.removed(sequence, buffer, offset, length, before - bytes());
        }
        return true;
    }

    /** Removes an existing message. */
    private void take(long sequence, long place, boolean erase) {
        blocks.show(place, removed);
        bytes -= sizeOf(removed.subjectLength(), removed.headersLength(), removed.payloadLength());
        unlink(index.subject(sequence), place);
        if (erase) {
            blocks.erase(place);
        }
        index.remove(sequence);
        if (messages() == 0) {
            first = last + 1;
        } else if (sequence == first) {
            first = index.next(sequence + 1);
        }
        blocks.remove(place);
        reportHeap(HEAP_STEP);
    }

    private void unlink(int id, long place) {
        long previous = blocks.previous(place);
        long next = blocks.next(place);
        if (subjects.removeOne(id)) {
            return;
        }
        if (previous == 0) {
            subjects.first(id, next);
        } else {
            blocks.next(index.place(previous), next);
        }
        if (next == 0) {
            subjects.last(id, previous);
        } else {
            blocks.previous(index.place(next), previous);
        }
    }

    @Override
    public Purge beginPurge(byte[] filter, long belowSequence, long keep) {
        SubjectFilter which = SubjectFilter.of(filter);
        return new MemoryPurge(this, which, which.isAll() ? REST : filter, belowSequence, keep);
    }

    /** Whether all messages have lower sequences. */
    boolean isAllBelow(long sequence) {
        return messages() > 0 && index.previous(last) < sequence;
    }

    /** Removes everything. */
    void takeAll() {
        index.clear();
        subjects.clear();
        blocks.clear();
        bytes = 0;
        first = last + 1;
        reportHeap(1);
    }

    /** Removes a message that belongs to a purge, which is reported to the listener as a whole. */
    void take(long sequence) {
        take(sequence, index.place(sequence), false);
    }

    /** Notifies the listener that everything that {@code filter} matched between the two sequences was purged. */
    void purged(byte[] filter, long from, long to) {
        if (listener != null) {
            listener.purged(filter, from, to);
        }
    }

    @Override
    public boolean has(long sequence) {
        return index.place(sequence) != 0;
    }

    @Override
    public boolean read(long sequence, StoredMessage into) {
        long place = index.place(sequence);
        if (place == 0) {
            return false;
        }
        blocks.show(place, into);
        return true;
    }

    @Override
    public boolean readBuffered(long sequence, StoredMessage into) {
        return read(sequence, into);
    }

    @Override
    public long nextMatching(SubjectFilter filter, long fromSequence) {
        return messages() == 0 || fromSequence > last ? 0 : search.next(filter, Math.max(fromSequence, first), last);
    }

    /** Finds the next match, searching only to about {@code upTo}; the result may exceed it. */
    long nextMatching(SubjectFilter filter, long fromSequence, long upTo) {
        return messages() == 0 || fromSequence > last
                ? 0
                : search.next(filter, Math.max(fromSequence, first), Math.min(upTo, last));
    }

    @Override
    public long lastMatching(SubjectFilter filter, long upToSequence) {
        return messages() == 0 || upToSequence < first
                ? 0
                : search.previous(filter, first, Math.min(upToSequence, last));
    }

    @Override
    public long countMatching(SubjectFilter filter, long fromSequence) {
        return messages() == 0 || fromSequence > last
                ? 0
                : search.count(filter, first, Math.max(fromSequence, first), last);
    }

    @Override
    public long firstOf(byte[] subject, int offset, int length) {
        int id = subjects.find(subject, offset, length);
        return id == SubjectTable.NONE ? 0 : subjects.first(id);
    }

    @Override
    public long lastOf(byte[] subject, int offset, int length) {
        int id = subjects.find(subject, offset, length);
        return id == SubjectTable.NONE ? 0 : subjects.last(id);
    }

    @Override
    public long countOf(byte[] subject, int offset, int length) {
        int id = subjects.find(subject, offset, length);
        return id == SubjectTable.NONE ? 0 : subjects.count(id);
    }

    @Override
    public void subjects(SubjectFilter filter, SubjectTotals totals) {
        subjects.forEach(filter, totals);
    }

    @Override
    public SubjectListing listSubjects(SubjectFilter filter) {
        return subjects.list(filter);
    }

    @Override
    public int prepare(SubjectFilter filter, int work) {
        return subjects.prepare(filter, work);
    }

    /** Binary search; correct as long as the clock never went back. */
    @Override
    public long firstAtOrAfter(long timeNanos) {
        long found = last + 1;
        long low = first;
        long high = messages() == 0 ? first - 1 : last;
        while (low <= high) {
            long middle = low + (high - low >> 1);
            long sequence = index.next(middle);
            if (sequence == 0 || sequence > high) {
                high = middle - 1;
            } else if (blocks.timeNanos(index.place(sequence)) >= timeNanos) {
                found = sequence;
                high = middle - 1;
            } else {
                low = sequence + 1;
            }
        }
        return found;
    }

    @Override
    public long deleted(long from, int work, RangeVisitor visitor) {
        return messages() == 0 ? 0 : index.gaps(Math.max(from, first), last, work, visitor);
    }

    @Override
    public void note(byte[] bytes) {
        note = bytes;
    }

    @Override
    public byte[] note() {
        return note;
    }

    @Override
    public MessageIdTable ids() {
        return ids;
    }

    @Override
    public ProducerTable producers() {
        return producers;
    }

    @Override
    public void onRemoval(RemovalListener newListener) {
        this.listener = newListener;
    }

    @Override
    public long position() {
        return 0;
    }

    @Override
    public @Nullable StoreDamage damage() {
        return null;
    }

    @Override
    public boolean isFull() {
        return false;
    }

    @Override
    public void delete() {
        close();
    }

    @Override
    public void close() {
        takeAll();
    }

    /** The memory of the message blocks. */
    long heldBytes() {
        return blocks.heldBytes();
    }

    private final class Places implements MessageBlocks.Places {
        @Override
        public long place(long sequence) {
            return index.place(sequence);
        }

        @Override
        public void moved(long sequence, long place) {
            index.move(sequence, place);
        }

        @Override
        public long oldest() {
            return index.place(first);
        }
    }
}
