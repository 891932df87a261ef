package dev.natsbroker.broker.replication.log;

import static java.util.Objects.requireNonNull;

import dev.natsbroker.broker.replication.LogPosition;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The in-memory metadata of a log. Immutable, so that any thread may query it.
 *
 * @param base the compacted prefix
 * @param last the last entry, which may not be durable yet; the base if there is none
 * @param terms the terms by their first index, starting at the base
 * @param members the configuration entries by index
 */
public record LogIndex(
        LogBase base, LogPosition last, NavigableMap<Long, Long> terms, NavigableMap<Long, Entry> members) {

    static LogIndex of(LogBase base) {
        NavigableMap<Long, Entry> members = new TreeMap<>();
        if (base.members() != null) {
            members.put(base.members().index(), base.members());
        }
        return new LogIndex(
                base,
                base.mark(),
                new TreeMap<>(Map.of(base.index(), base.mark().term())),
                members);
    }

    /** Whether {@code index} is between the base and the last entry, inclusive. */
    public boolean knows(long index) {
        return index >= base.index() && index <= last.index();
    }

    /** The position of a {@linkplain #knows known} index. */
    public LogPosition markAt(long index) {
        return new LogPosition(requireNonNull(terms.floorEntry(index)).getValue(), index);
    }

    /** Whether the log has an entry with the term and index of {@code mark}; false if that precedes the base. */
    public boolean contains(LogPosition mark) {
        return knows(mark.index()) && markAt(mark.index()).term() == mark.term();
    }

    /** The base that results from compacting up to a {@linkplain #knows known} index. */
    public LogBase baseAt(long index) {
        Map.Entry<Long, Entry> valid = members.floorEntry(index);
        return new LogBase(markAt(index), valid == null ? null : valid.getValue());
    }

    LogIndex with(Entry entry) {
        if (entry.index() != last.index() + 1 || entry.term() < last.term() || entry.length() > Entry.BYTES_MAX) {
            throw new IllegalArgumentException(
                    "An entry of " + entry.length() + " bytes at " + entry.mark() + " cannot follow " + last);
        }
        return new LogIndex(
                base,
                entry.mark(),
                entry.term() == last.term() ? terms : plus(terms, entry.index(), entry.term()),
                entry.tag() == Entry.MEMBERS ? plus(members, entry.index(), copyOf(entry)) : members);
    }

    LogIndex upTo(long index) {
        return new LogIndex(
                base,
                markAt(index),
                new TreeMap<>(terms.headMap(index, true)),
                new TreeMap<>(members.headMap(index, true)));
    }

    LogIndex after(LogBase newBase) {
        LogIndex rest = of(newBase);
        rest.terms.putAll(terms.tailMap(newBase.index()));
        rest.members.putAll(members.tailMap(newBase.index()));
        return new LogIndex(newBase, last, rest.terms, rest.members);
    }

    private static <T> NavigableMap<Long, T> plus(NavigableMap<Long, T> map, long index, T value) {
        NavigableMap<Long, T> copy = new TreeMap<>(map);
        copy.put(index, value);
        return copy;
    }

    /** Copies an entry, whose data may be a slice of a large buffer. */
    private static Entry copyOf(Entry entry) {
        ByteBuffer data = ByteBuffer.allocate(entry.length()).put(entry.data().duplicate());
        return new Entry(entry.term(), entry.index(), entry.tag(), data.flip());
    }
}
