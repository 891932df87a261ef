package dev.natsbroker.broker.config;

import java.time.Duration;

/**
 * Limits of atomic batches ({@code jetstream.limits.batch}); zero or less selects the default.
 *
 * @param maxInflightPerStream batches that one stream may have open
 * @param maxInflightTotal batches that the server may have open
 * @param maxMessages messages of one batch
 * @param timeout idle time after which an open batch is abandoned
 */
public record JetStreamBatchOptions(int maxInflightPerStream, int maxInflightTotal, int maxMessages, Duration timeout) {

    /** Applies the defaults. */
    public JetStreamBatchOptions {
        maxInflightPerStream =
                maxInflightPerStream > 0 ? maxInflightPerStream : JetStreamKeys.BATCHES_PER_STREAM.defaultValue();
        maxInflightTotal = maxInflightTotal > 0 ? maxInflightTotal : JetStreamKeys.BATCHES_TOTAL.defaultValue();
        maxMessages = maxMessages > 0 ? maxMessages : JetStreamKeys.BATCH_MESSAGES.defaultValue();
        timeout = timeout.isZero() || timeout.isNegative() ? JetStreamKeys.BATCH_TIMEOUT.defaultValue() : timeout;
    }

    /** Returns the default options. */
    public static JetStreamBatchOptions defaults() {
        return new JetStreamBatchOptions(0, 0, 0, Duration.ZERO);
    }
}
