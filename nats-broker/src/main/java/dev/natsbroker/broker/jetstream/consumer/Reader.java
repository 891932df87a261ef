package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.message.AwaitedLinks;
import org.jspecify.annotations.Nullable;

/** A pull request, or the subscribers of a push consumer, with what they were denied. Owned by the lane. */
sealed class Reader permits PullRequest {
    /** Withheld messages up to this sequence are not offered to it again. */
    long deniedSequence;

    /** The subject that it was denied last; null if there is none. */
    @Nullable
    String deniedSubject;

    /** The full links to other servers that its last message has gone to; null if there are none. */
    @Nullable
    AwaitedLinks awaitedLinks;

    /** The last round in which {@link RoundRoom} has asked for its room. */
    long askedRound;

    /** Whether its client had no room then. */
    boolean isBehind;

    final boolean awaitsLink() {
        if (awaitedLinks != null && !awaitedLinks.isWaiting()) {
            awaitedLinks = null;
        }
        return awaitedLinks != null;
    }

    final void denied(long sequence, String subject) {
        deniedSequence = Math.max(deniedSequence, sequence);
        deniedSubject = subject;
    }

    /** Permissions and subscribers can change. */
    final void forgetDenials() {
        deniedSequence = 0;
        deniedSubject = null;
    }
}
