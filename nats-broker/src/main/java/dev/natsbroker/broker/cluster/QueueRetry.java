package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.message.QueueNames;
import java.util.Arrays;

/**
 * Marks a message that goes on to a third server because the chosen member of a queue group has left. Plain subscriptions there get it from the
 * first server, and must not get it again.
 *
 * <p>The protocol has no field for that, so the first queue group is named once more at the end. Unlike a reserved name, no client can bring that
 * about, and the set of groups stays the same for a server that does not know the mark.
 */
public final class QueueRetry {
    private QueueRetry() {}

    /** Whether the server that has said {@code info} is of this kind, so that a repeated name means the same to it. */
    public static boolean isKnownTo(PeerHandshake info) {
        return info.text("go").startsWith("java");
    }

    /** Adds the mark to the groups of a message that leaves. */
    public static void mark(QueueNames queues) {
        if (queues.count() > 0) {
            queues.add(queues.name(0));
        }
    }

    /** Whether the groups of a message that has arrived have the mark. */
    public static boolean isMarked(QueueNames queues) {
        return queues.count() > 1 && Arrays.equals(queues.name(0), queues.name(queues.count() - 1));
    }
}
