package dev.natsbroker.broker.message;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The next leaders of streams to which a publish has been sent. While the old and the new leader of a stream are both subscribed, each gets a
 * copy, and only the server that makes the copies knows that they are one publish.
 *
 * <p>The protocol has no field for that. So the successor joins a {@linkplain #group queue group} on the stream's subjects, and a server that
 * sends a publish to it adds a mark to the queue names of every copy. A server that does not know the mark takes it for a group without members.
 * Immutable.
 */
public final class SuccessorMarks {
    private static final String GROUP = "$JS.SUCCESSOR.";
    private static final String WITHIN_CLUSTER = GROUP + "WITHIN.";
    private static final String ACROSS_CLUSTERS = GROUP + "ACROSS.";
    private static final String MARK = "$JS.SENT.";

    private static final byte[] GROUP_BYTES = bytes(GROUP);
    private static final byte[] WITHIN_CLUSTER_BYTES = bytes(WITHIN_CLUSTER);
    private static final byte[] MARK_BYTES = bytes(MARK);

    private final List<String> groups;

    private SuccessorMarks(List<String> groups) {
        this.groups = groups;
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
                marks = adding(marks, Arrays.copyOfRange(name, MARK_BYTES.length, name.length));
            }
        }
        return marks;
    }

    /** Returns {@code marks}, which may be none, with the one for {@code group}. */
    public static SuccessorMarks adding(@Nullable SuccessorMarks marks, byte[] group) {
        List<String> groups = new ArrayList<>(marks == null ? List.of() : marks.groups);
        String name = new String(group, StandardCharsets.ISO_8859_1);
        if (!groups.contains(name)) {
            groups.add(name);
        }
        return new SuccessorMarks(groups);
    }

    /** Whether the publish has been sent to the successor that has joined {@code group}. */
    public boolean include(@Nullable String group) {
        return groups.contains(group);
    }

    /** Adds the marks to the queue names of a copy for another server. */
    public void addTo(QueueNames queues) {
        groups.forEach(group -> queues.add(bytes(MARK + group)));
    }

    private static boolean startsWith(byte[] name, byte[] prefix) {
        return name.length > prefix.length && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
