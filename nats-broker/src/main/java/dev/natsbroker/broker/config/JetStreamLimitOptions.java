package dev.natsbroker.broker.config;

import java.time.Duration;

/**
 * Server-wide limits for the streams and consumers of all accounts ({@code jetstream.limits}); zero or less means unlimited.
 *
 * @param maxAckPending messages that a consumer may leave unacknowledged
 * @param maxRequestBatch maximum batch size of a pull request
 * @param duplicateWindow maximum duplicate window of a stream
 * @param defaultMaxConsumers maximum consumers of a stream if neither the stream nor its account sets a limit; 1000 by default
 * @param maxHaAssets replicated streams and consumers of this server; without effect, because streams share a few groups
 * @param batch limits of atomic batches
 */
public record JetStreamLimitOptions(
        int maxAckPending,
        int maxRequestBatch,
        Duration duplicateWindow,
        int defaultMaxConsumers,
        int maxHaAssets,
        JetStreamBatchOptions batch) {
    private static final int DEFAULT_MAX_CONSUMERS = 1_000;

    /** Normalizes unlimited values to zero. */
    public JetStreamLimitOptions {
        maxAckPending = Math.max(0, maxAckPending);
        maxRequestBatch = Math.max(0, maxRequestBatch);
        duplicateWindow = duplicateWindow.isNegative() ? Duration.ZERO : duplicateWindow;
        defaultMaxConsumers = Math.max(0, defaultMaxConsumers);
        maxHaAssets = Math.max(0, maxHaAssets);
    }

    /** Returns the default options. */
    public static JetStreamLimitOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.maxAckPending = maxAckPending;
        builder.maxRequestBatch = maxRequestBatch;
        builder.duplicateWindow = duplicateWindow;
        builder.defaultMaxConsumers = defaultMaxConsumers;
        builder.maxHaAssets = maxHaAssets;
        builder.batch = batch;
        return builder;
    }

    /** Builds {@link JetStreamLimitOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private int maxAckPending;
        private int maxRequestBatch;
        private Duration duplicateWindow = Duration.ZERO;
        private int defaultMaxConsumers = DEFAULT_MAX_CONSUMERS;
        private int maxHaAssets;
        private JetStreamBatchOptions batch = JetStreamBatchOptions.defaults();

        private Builder() {}

        public Builder maxAckPending(int maxAckPending) {
            this.maxAckPending = maxAckPending;
            return this;
        }

        public Builder maxRequestBatch(int maxRequestBatch) {
            this.maxRequestBatch = maxRequestBatch;
            return this;
        }

        public Builder duplicateWindow(Duration duplicateWindow) {
            this.duplicateWindow = duplicateWindow;
            return this;
        }

        public Builder defaultMaxConsumers(int defaultMaxConsumers) {
            this.defaultMaxConsumers = defaultMaxConsumers;
            return this;
        }

        public Builder maxHaAssets(int maxHaAssets) {
            this.maxHaAssets = maxHaAssets;
            return this;
        }

        public Builder batch(JetStreamBatchOptions batch) {
            this.batch = batch;
            return this;
        }

        /** Builds the options. */
        public JetStreamLimitOptions build() {
            return new JetStreamLimitOptions(
                    maxAckPending, maxRequestBatch, duplicateWindow, defaultMaxConsumers, maxHaAssets, batch);
        }
    }
}
