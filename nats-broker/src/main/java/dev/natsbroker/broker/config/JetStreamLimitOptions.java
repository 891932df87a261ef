package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;

/**
 * Server-wide limits for the streams and consumers of all accounts ({@code jetstream.limits}); zero or less means unlimited.
 *
 * @param maxAckPending messages that a consumer may leave unacknowledged
 * @param maxRequestBatch maximum batch size of a pull request
 * @param duplicateWindow maximum duplicate window of a stream
 * @param defaultMaxConsumers maximum consumers of a stream if neither the stream nor its account sets a limit; 1000 by default
 * @param maxHaAssets replicated streams and consumers of this server; 0 for no limit
 * @param batch limits of atomic batches
 */
public record JetStreamLimitOptions(
        int maxAckPending,
        int maxRequestBatch,
        Duration duplicateWindow,
        int defaultMaxConsumers,
        int maxHaAssets,
        JetStreamBatchOptions batch) {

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
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .maxAckPending(maxAckPending)
                .maxRequestBatch(maxRequestBatch)
                .duplicateWindow(duplicateWindow)
                .defaultMaxConsumers(defaultMaxConsumers)
                .maxHaAssets(maxHaAssets)
                .batch(batch);
    }

    /** Builds {@link JetStreamLimitOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder maxAckPending(int maxAckPending) {
            return with(JetStreamKeys.MAX_ACK_PENDING, maxAckPending);
        }

        public Builder maxRequestBatch(int maxRequestBatch) {
            return with(JetStreamKeys.MAX_REQUEST_BATCH, maxRequestBatch);
        }

        public Builder duplicateWindow(Duration duplicateWindow) {
            return with(JetStreamKeys.DUPLICATE_WINDOW, duplicateWindow);
        }

        public Builder defaultMaxConsumers(int defaultMaxConsumers) {
            return with(JetStreamKeys.DEFAULT_MAX_CONSUMERS, defaultMaxConsumers);
        }

        public Builder maxHaAssets(int maxHaAssets) {
            return with(JetStreamKeys.MAX_HA_ASSETS, maxHaAssets);
        }

        public Builder batch(JetStreamBatchOptions batch) {
            return with(JetStreamKeys.BATCHES_PER_STREAM, batch.maxInflightPerStream())
                    .with(JetStreamKeys.BATCHES_TOTAL, batch.maxInflightTotal())
                    .with(JetStreamKeys.BATCH_MESSAGES, batch.maxMessages())
                    .with(JetStreamKeys.BATCH_TIMEOUT, batch.timeout());
        }

        /** Builds the options. */
        public JetStreamLimitOptions build() {
            return new JetStreamLimitOptions(
                    get(JetStreamKeys.MAX_ACK_PENDING),
                    get(JetStreamKeys.MAX_REQUEST_BATCH),
                    get(JetStreamKeys.DUPLICATE_WINDOW),
                    get(JetStreamKeys.DEFAULT_MAX_CONSUMERS),
                    get(JetStreamKeys.MAX_HA_ASSETS),
                    new JetStreamBatchOptions(
                            get(JetStreamKeys.BATCHES_PER_STREAM),
                            get(JetStreamKeys.BATCHES_TOTAL),
                            get(JetStreamKeys.BATCH_MESSAGES),
                            get(JetStreamKeys.BATCH_TIMEOUT)));
        }
    }
}
