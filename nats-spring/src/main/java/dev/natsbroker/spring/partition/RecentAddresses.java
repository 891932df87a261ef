package dev.natsbroker.spring.partition;

import org.jspecify.annotations.Nullable;

/**
 * The partitions of recent messages without headers, by subject. A subject has one slot, which another one can take over. Thread-safe: the entries
 * are immutable, and one that a thread does not see is computed again.
 */
public final class RecentAddresses {
    private static final int SLOTS = 4096;

    /** Limits the memory to about 2 MB. */
    private static final int SUBJECT_MAX = 128;

    private record Entry(Partitioning stream, String subject, PartitionedMessage address) {}

    private final @Nullable Entry[] entries = new Entry[SLOTS];

    /** Like {@link PartitionedMessage#of}. */
    @SuppressWarnings("ReferenceEquality") // a change of the partitions makes a new object
    public PartitionedMessage of(Partitioning stream, String subject) {
        int hash = subject.hashCode();
        int slot = (hash ^ hash >>> 16) & (SLOTS - 1);
        Entry known = entries[slot];
        if (known != null && known.stream == stream && known.subject.equals(subject)) {
            return known.address;
        }
        PartitionedMessage address = PartitionedMessage.of(stream, subject, null);
        if (subject.length() <= SUBJECT_MAX) {
            entries[slot] = new Entry(stream, subject, address);
        }
        return address;
    }
}
