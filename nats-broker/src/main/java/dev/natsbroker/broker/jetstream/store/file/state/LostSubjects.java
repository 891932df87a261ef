package dev.natsbroker.broker.jetstream.store.file.state;

import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectTable;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The subjects whose last message is damaged, each with its sequence, until a client replaces or removes that message. Owned by the stream's lane.
 *
 * <pre>
 *   n u32 | n × (sequence u64 | length u32 | subject)
 * </pre>
 */
public final class LostSubjects {
    /** So that a broken disk does not fill the memory. */
    private static final int SUBJECTS_MAX = 250_000;

    /** A subject, and the sequence of its damaged message. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Entry(byte[] subject, long sequence) {}

    private final boolean isWanted;
    private final Runnable onChange;
    private final NavigableMap<Long, byte[]> bySequence = new TreeMap<>();
    private @Nullable SubjectTable table;

    LostSubjects(boolean isWanted, Runnable onChange) {
        this.isWanted = isWanted;
        this.onChange = onChange;
    }

    public boolean isEmpty() {
        return table == null;
    }

    /** Records a damaged message that no intact one of its subject is known to follow. */
    public void add(byte[] subject, int offset, int length, long sequence) {
        long known = sequenceOf(subject, offset, length);
        if (isWanted && length > 0 && sequence > known) {
            SubjectTable all =
                    table == null ? new SubjectTable(ThreadLocalRandom.current().nextLong()) : table;
            table = all;
            if (known > 0 || all.size() < SUBJECTS_MAX) {
                all.put(subject, offset, length, 1, sequence, sequence);
                bySequence.remove(known);
                byte[] other = bySequence.put(sequence, Arrays.copyOfRange(subject, offset, offset + length));
                if (other != null) { // a damaged record may have claimed a wrong subject
                    all.put(other, 0, other.length, 0, 0, 0);
                }
                onChange.run();
            }
        }
    }

    /** The damaged message of a subject, or 0. */
    public long sequenceOf(byte[] subject, int offset, int length) {
        SubjectTable all = table;
        if (all == null) {
            return 0;
        }
        int id = all.find(subject, offset, length);
        return id == SubjectTable.NONE ? 0 : all.last(id);
    }

    /** The first damaged message at or after {@code from}, or 0. */
    public long next(long from) {
        Long sequence = isEmpty() ? null : bySequence.ceilingKey(from);
        return sequence == null ? 0 : sequence;
    }

    /** Forgets a subject unless its damaged message is later than {@code sequence}. */
    public void forgetUpTo(byte[] subject, int offset, int length, long sequence) {
        SubjectTable all = table;
        long known = sequenceOf(subject, offset, length);
        if (all != null && known > 0 && known <= sequence) {
            all.put(subject, offset, length, 0, 0, 0);
            bySequence.remove(known);
            table = all.size() == 0 ? null : all;
            onChange.run();
        }
    }

    public void forget(Entry entry) {
        forgetUpTo(entry.subject, 0, entry.subject.length, entry.sequence);
    }

    public List<Entry> all() {
        return between(SubjectFilter.ALL, 1, Long.MAX_VALUE);
    }

    /** The matching subjects whose damaged messages are in a range, {@code to} inclusive. */
    public List<Entry> between(SubjectFilter filter, long from, long to) {
        if (isEmpty() || from > to) {
            return List.of();
        }
        if (filter.isLiteral()) {
            return filter.filters().stream()
                    .map(each -> new Entry(each, sequenceOf(each, 0, each.length)))
                    .filter(each -> each.sequence >= Math.max(1, from) && each.sequence <= to)
                    .toList();
        }
        return bySequence.subMap(from, true, to, true).entrySet().stream()
                .filter(each -> filter.matches(each.getValue(), 0, each.getValue().length))
                .map(each -> new Entry(each.getValue(), each.getKey()))
                .toList();
    }

    byte[] encode() {
        List<Entry> entries = all();
        int length = entries.stream()
                .mapToInt(each -> Long.BYTES + Integer.BYTES + each.subject.length)
                .sum();
        ByteBuffer bytes = Bytes.wrap(new byte[Integer.BYTES + length]).putInt(entries.size());
        entries.forEach(
                each -> bytes.putLong(each.sequence).putInt(each.subject.length).put(each.subject));
        return bytes.array();
    }

    void load(ByteBuffer bytes) {
        for (int left = bytes.getInt(); left > 0; left--) {
            long sequence = bytes.getLong();
            byte[] subject = Bytes.takeSized(bytes);
            add(subject, 0, subject.length, sequence);
        }
    }
}
