package dev.natsbroker.broker.replication.log;

import static java.util.Objects.requireNonNull;

import dev.natsbroker.broker.replication.LogPosition;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * What is known of a log without reading it. Immutable, so that any thread may ask it.
 *
 * @param base what is forgotten
 * @param last the last entry, which may not be durable yet; the base if there is none
 * @param terms the terms by the first index that has them, from the base on
 * @param members the entries that say who the members are, by their index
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

    /** Whether {@code index} lies between the base and the last entry, both included. */
    public boolean knows(long index) {
        return index >= base.index() && index <= last.index();
    }

    /** The mark of an index that it {@linkplain #knows knows}. */
    public LogPosition markAt(long index) {
        return new LogPosition(requireNonNull(terms.floorEntry(index)).getValue(), index);
    }

    /** Whether the log leads through {@code mark}; false if that lies before the base. */
    public boolean contains(LogPosition mark) {
        return knows(mark.index()) && markAt(mark.index()).term() == mark.term();
    }

    /** The base of a log that goes on after an index that this one {@linkplain #knows knows}. */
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

    /** Its data may be a part of a large buffer. */
    private static Entry copyOf(Entry entry) {
        ByteBuffer data = ByteBuffer.allocate(entry.length()).put(entry.data().duplicate());
        return new Entry(entry.term(), entry.index(), entry.tag(), data.flip());
    }
}
