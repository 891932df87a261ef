package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.message.QueueNames;
import java.util.Arrays;

/**
 * Marks a message that is forwarded to a third server because the chosen queue group member has unsubscribed. Plain subscriptions there
 * receive the message from the first server, and must not receive it again.
 *
 * <p>The protocol has no field for this, so the mark is the first queue name repeated at the end. Unlike a reserved name, a client cannot
 * forge it, and the set of groups is unchanged for a server that does not know the mark.
 */
public final class QueueRetry {
    private QueueRetry() {}

    /** Whether the server that sent {@code info} runs this implementation, and so understands the mark. */
    public static boolean isKnownTo(PeerHandshake info) {
        return info.text("go").startsWith("java");
    }

    /** Adds the mark to the queue names of an outbound message. */
    public static void mark(QueueNames queues) {
        if (queues.count() > 0) {
            queues.add(queues.name(0));
        }
    }

    /** Whether the queue names of an inbound message have the mark. */
    public static boolean isMarked(QueueNames queues) {
        return queues.count() > 1 && Arrays.equals(queues.name(0), queues.name(queues.count() - 1));
    }
}
