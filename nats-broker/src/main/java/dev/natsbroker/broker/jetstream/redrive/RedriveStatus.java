package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.json.OmitEmpty;

/**
 * The progress of a stream's latest redrive.
 *
 * @param state {@code running}, {@code done} or {@code cancelled}
 * @param redriven the dead letters whose consumers have taken the message
 * @param repeated those of them whose consumers had it from an earlier redrive, and do not deliver it again
 * @param skipped those that they have not taken
 * @param remaining those that are still to be offered
 * @param unacknowledged the dead letters of this and earlier redrives that stay until their messages are settled
 * @param reason why it waits, or has last skipped one; empty if neither
 */
public record RedriveStatus(
        String state,
        long redriven,
        @OmitEmpty long repeated,
        long skipped,
        long remaining,
        long unacknowledged,
        @OmitEmpty String reason) {}
