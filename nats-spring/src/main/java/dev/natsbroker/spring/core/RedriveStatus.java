package dev.natsbroker.spring.core;

import org.jspecify.annotations.Nullable;

/**
 * The progress of a redrive.
 *
 * @param state whether it is running, or how it ended
 * @param redriven dead letters that were returned to their consumers
 * @param skipped dead letters that could not be returned
 * @param remaining dead letters that it has not reached
 * @param reason why it failed or skipped a dead letter; null if the server gave none
 * @since 0.3.0
 */
public record RedriveStatus(
        State state,
        long redriven,
        long skipped,
        long remaining,
        @Nullable String reason) {
    /** The state of a redrive. */
    public enum State {
        /** It has not ended. */
        RUNNING,

        /** It has reached its last dead letter. */
        DONE,

        /** It was cancelled. */
        CANCELLED,

        /** It could not continue. */
        FAILED
    }
}
