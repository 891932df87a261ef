package dev.natsbroker.spring.core;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Termination conditions for a request with multiple replies (ADR-47). Collection ends as soon as one of them is met.
 *
 * @param timeout maximum total time
 * @param stall maximum time between two replies; null for no limit
 * @param maxReplies maximum number of replies
 * @param untilEmpty whether an empty reply ends the collection; it is not part of the result
 * @since 0.1.0
 */
public record RequestMany(Duration timeout, @Nullable Duration stall, int maxReplies, boolean untilEmpty) {
    /**
     * Validates the values.
     *
     * @throws IllegalArgumentException if a duration or the reply count is not positive
     */
    public RequestMany {
        requirePositive("timeout", timeout);
        if (stall != null) {
            requirePositive("stall", stall);
        }
        if (maxReplies < 1) {
            throw new IllegalArgumentException("maxReplies is " + maxReplies + ", but must be 1 or more");
        }
    }

    /** Collects all replies that arrive within {@code timeout}. */
    public static RequestMany within(Duration timeout) {
        return new RequestMany(timeout, null, Integer.MAX_VALUE, false);
    }

    /** Returns a copy that stops after {@code newMaxReplies} replies. */
    public RequestMany atMost(int newMaxReplies) {
        return new RequestMany(timeout, stall, newMaxReplies, untilEmpty);
    }

    /** Returns a copy that stops when a reply is not followed by another within {@code newStall}. */
    public RequestMany untilQuietFor(Duration newStall) {
        return new RequestMany(timeout, newStall, maxReplies, untilEmpty);
    }

    /** Returns a copy that stops at an empty reply. */
    public RequestMany untilEmptyReply() {
        return new RequestMany(timeout, stall, maxReplies, true);
    }

    private static void requirePositive(String name, Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(name + " is " + value + ", but must be more than 0");
        }
    }
}
