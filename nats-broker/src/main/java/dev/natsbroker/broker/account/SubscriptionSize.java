package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Subscription;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that a subscription takes, with its entries in the index. Pure functions. */
public final class SubscriptionSize {
    private static final int ENTRY_BYTES = 260;

    /** The entries by which its client finds it, and by which it is announced to other servers. */
    private static final int LOCAL_BYTES = 110;

    private static final int QUEUE_BYTES = 100;

    /** The index has a node for each token of a subject with wildcards. */
    private static final int TOKEN_BYTES = 200;

    /** This many tokens are usually shared with other subjects, or are included in {@link #ENTRY_BYTES}. */
    private static final int FREE_TOKENS = 2;

    private SubscriptionSize() {}

    /** That of a client. It exceeds that of its copy on another server, so the client is refused before that server closes the route. */
    public static int of(Subscription subscription) {
        return LOCAL_BYTES + subscription.sid().length + ofRemote(subscription.subject(), subscription.queue());
    }

    /** That of another server. */
    public static int ofRemote(byte[] subject, byte @Nullable [] queue) {
        int tokens = 1;
        boolean hasWildcard = false;
        for (byte each : subject) {
            tokens += each == '.' ? 1 : 0;
            hasWildcard |= each == '*' || each == '>';
        }
        int nodes = hasWildcard ? subject.length + Math.max(0, tokens - FREE_TOKENS) * TOKEN_BYTES : 0;
        return ENTRY_BYTES + subject.length + nodes + (queue == null ? 0 : QUEUE_BYTES + queue.length);
    }
}
