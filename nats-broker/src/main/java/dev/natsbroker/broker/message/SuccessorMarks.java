package dev.natsbroker.broker.message;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The next leaders of streams to which a publish has been sent. While the old and the new leader of a stream are both subscribed, each gets a
 * copy, and only the server that makes the copies knows that they are one publish.
 *
 * <p>The protocol has no field for that. So the successor joins a {@linkplain #group queue group} on the stream's subjects, and a server that
 * sends a publish to it adds a mark to the queue names of every copy. A server that does not know the mark takes it for a group without members.
 *
 * <p>The {@linkplain PartitionGroups partitions} of a stream succeed it in the same way. Immutable.
 */
public final class SuccessorMarks {
    private static final String GROUP = "$JS.SUCCESSOR.";
    private static final String WITHIN_CLUSTER = GROUP + "WITHIN.";
    private static final String ACROSS_CLUSTERS = GROUP + "ACROSS.";
    private static final String MARK = "$JS.SENT.";

    private static final byte[] GROUP_BYTES = bytes(GROUP);
    private static final byte[] WITHIN_CLUSTER_BYTES = bytes(WITHIN_CLUSTER);
    private static final byte[] MARK_BYTES = bytes(MARK);

    private final List<byte[]> marks;

    private SuccessorMarks(List<byte[]> marks) {
        this.marks = marks;
    }

    /**
     * The name of a successor's queue group.
     *
     * @param id distinguishes this start of a stream from all others
     * @param isWithinCluster whether the predecessor is in the successor's cluster
     */
    public static String group(String id, boolean isWithinCluster) {
        return (isWithinCluster ? WITHIN_CLUSTER : ACROSS_CLUSTERS) + id;
    }

    /** Whether {@code queue} is the group of a successor. */
    public static boolean isGroup(byte[] queue) {
        return startsWith(queue, GROUP_BYTES);
    }

    /** Whether this server makes the copies for both leaders, so that it may mark a publish from {@code source} for {@code group}. */
    public static boolean areMadeHere(byte[] group, MessageSource source) {
        return switch (source.kind()) {
            case CLIENT, SYSTEM -> true;
            case ROUTE -> false;
            case LEAF, GATEWAY -> !source.isHub() && startsWith(group, WITHIN_CLUSTER_BYTES);
        };
    }

    /** The marks with which the current message of {@code source} has arrived, or null. */
    public static @Nullable SuccessorMarks of(MessageSource source) {
        QueueNames names = source.queues();
        SuccessorMarks marks = null;
        for (int i = 0; names != null && i < names.count(); i++) {
            byte[] name = names.name(i);
            if (startsWith(name, MARK_BYTES)) {
                marks = marks == null ? single(name, source) : marks.with(name.clone());
            }
        }
        return marks;
    }

    /** The publishes to a partitioned stream have the same mark for as long as it exists. */
    private static SuccessorMarks single(byte[] mark, MessageSource source) {
        SuccessorMarks last = source.lastMarks;
        if (last == null || !last.has(mark)) {
            last = new SuccessorMarks(List.of(mark.clone()));
            source.lastMarks = last;
        }
        return last;
    }

    /** Returns {@code marks}, which may be none, with the one for {@code group}. */
    public static SuccessorMarks adding(@Nullable SuccessorMarks marks, byte[] group) {
        byte[] mark = bytes(MARK + new String(group, StandardCharsets.ISO_8859_1));
        return marks == null ? new SuccessorMarks(List.of(mark)) : marks.with(mark);
    }

    /** Returns these marks together with {@code others}, which may be none. */
    public SuccessorMarks and(@Nullable SuccessorMarks others) {
        SuccessorMarks all = this;
        for (int i = 0; others != null && i < others.marks.size(); i++) {
            all = all.with(others.marks.get(i));
        }
        return all;
    }

    /** Returns {@code others} without these marks; null if none remains. */
    public @Nullable SuccessorMarks removedFrom(@Nullable SuccessorMarks others) {
        List<byte[]> left = others == null
                ? List.of()
                : others.marks.stream().filter(mark -> !has(mark)).toList();
        return left.isEmpty() ? null : new SuccessorMarks(left);
    }

    private SuccessorMarks with(byte[] mark) {
        return has(mark)
                ? this
                : new SuccessorMarks(
                        Stream.concat(marks.stream(), Stream.of(mark)).toList());
    }

    private boolean has(byte[] mark) {
        for (int i = 0; i < marks.size(); i++) {
            if (Arrays.equals(marks.get(i), mark)) {
                return true;
            }
        }
        return false;
    }

    /** Whether {@code others}, which may be none, have one of these marks. */
    public boolean areAmong(@Nullable SuccessorMarks others) {
        for (int i = 0; others != null && i < marks.size(); i++) {
            if (others.has(marks.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the publish has been sent to the successor that has joined {@code group}. */
    public boolean include(@Nullable String group) {
        return group != null && has(bytes(MARK + group));
    }

    /** The same for the group whose name has these two parts. Allocates nothing. */
    public boolean include(byte[] prefix, byte[] rest) {
        int restAt = MARK_BYTES.length + prefix.length;
        for (int i = 0; i < marks.size(); i++) {
            byte[] mark = marks.get(i);
            if (mark.length > restAt
                    && Arrays.equals(mark, MARK_BYTES.length, restAt, prefix, 0, prefix.length)
                    && Arrays.equals(mark, restAt, mark.length, rest, 0, rest.length)) {
                return true;
            }
        }
        return false;
    }

    /** Adds the marks to the queue names of a copy for another server. */
    public void addTo(QueueNames queues) {
        for (int i = 0; i < marks.size(); i++) {
            queues.add(marks.get(i));
        }
    }

    private static boolean startsWith(byte[] name, byte[] prefix) {
        return name.length > prefix.length && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
