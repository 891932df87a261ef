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
    private static final int INFLIGHT_PER_STREAM = 50;
    private static final int INFLIGHT_TOTAL = 1_000;
    private static final int MESSAGES = 1_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Applies the defaults. */
    public JetStreamBatchOptions {
        maxInflightPerStream = maxInflightPerStream > 0 ? maxInflightPerStream : INFLIGHT_PER_STREAM;
        maxInflightTotal = maxInflightTotal > 0 ? maxInflightTotal : INFLIGHT_TOTAL;
        maxMessages = maxMessages > 0 ? maxMessages : MESSAGES;
        timeout = timeout.isZero() || timeout.isNegative() ? TIMEOUT : timeout;
    }

    /** Returns the default options. */
    public static JetStreamBatchOptions defaults() {
        return new JetStreamBatchOptions(INFLIGHT_PER_STREAM, INFLIGHT_TOTAL, MESSAGES, TIMEOUT);
    }
}
