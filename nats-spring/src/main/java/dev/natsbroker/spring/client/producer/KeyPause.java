package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.partition.Partitioning;
import org.jspecify.annotations.Nullable;

/**
 * A failure that keeps the later messages of its key out of its stream.
 *
 * @param subject of the message that has failed; it stands for the stream, whose name may not be known
 * @param partitioning null unless that stream is known to be partitioned
 * @param lastsUntilResumed false if it ends when the application has seen the failure
 */
public record KeyPause(
        PausedKeys owner,
        String key,
        String subject,
        @Nullable Partitioning partitioning,
        boolean lastsUntilResumed,
        long since) {
    /** Says that the application has seen the failure. */
    public void seen() {
        owner.seen(this);
    }

    /** Ends a sentence about the messages that fail because of it. */
    public String describeEnd() {
        return lastsUntilResumed ? "until the application calls resumeKey" : "until the application has seen that";
    }
}
