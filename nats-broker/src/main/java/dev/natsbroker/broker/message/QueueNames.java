package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.SystemQueue;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The queue groups to which a remote server must deliver a message; the sending server has chosen it for these groups and no others. Reused
 * for successive messages; owned by one thread.
 */
public final class QueueNames {
    /** Begins the name of the group in which the servers of a leaf node cluster announce their service imports. */
    public static final String IMPORT_GROUP = "$IMPORT.";

    private static final byte[] IMPORT_GROUP_BYTES = IMPORT_GROUP.getBytes(StandardCharsets.US_ASCII);

    private byte[][] names = new byte[4][];
    private int count;

    /** Whether {@code queue} is an {@link #IMPORT_GROUP}. */
    public static boolean isImportGroup(byte[] queue) {
        return Arrays.mismatch(queue, IMPORT_GROUP_BYTES) == IMPORT_GROUP_BYTES.length;
    }

    /** Whether servers use the group among themselves, so that no administrator would list it. */
    public static boolean isOfServers(byte[] queue) {
        return isImportGroup(queue)
                || SuccessorMarks.isGroup(queue)
                || PartitionGroups.contain(queue)
                || SystemQueue.isNamedBy(queue);
    }

    /** Removes all names. */
    public void clear() {
        Arrays.fill(names, 0, count, null);
        count = 0;
    }

    /** Adds a name, which must not be modified afterwards. */
    public void add(byte[] name) {
        if (count == names.length) {
            names = Arrays.copyOf(names, count * 2);
        }
        names[count++] = name;
    }

    /** The number of names. */
    public int count() {
        return count;
    }

    /** The name at {@code index}; not to be modified. */
    public byte[] name(int index) {
        return names[index];
    }

    /** Whether {@code queue} is among them. */
    public boolean contains(byte[] queue) {
        for (int i = 0; i < count; i++) {
            if (Arrays.equals(names[i], queue)) {
                return true;
            }
        }
        return false;
    }
}
