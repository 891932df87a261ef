package dev.natsbroker.broker.config;

/**
 * Limits of the server, a connection and a message. The ranges match the nats.conf keys: any value that nats-server accepts is accepted.
 *
 * @param maxConnections client connections; 0 or less rejects all
 * @param maxControlLineBytes longest protocol line without its verb, in bytes
 * @param maxPayloadBytes largest message including headers, in bytes
 * @param maxPendingBytes bytes queued for one client before it is a slow consumer
 * @param maxSubscriptions subscriptions of one connection; 0 for no limit
 * @param maxSubjectTokens tokens in the subject of a subscription, up to 255; 0 for no limit
 * @param maxClosedClients closed connections that are retained for monitoring
 * @param noHeaderSupport whether messages with headers are rejected
 * @param noFastProducerStall whether messages for a client with a full buffer are dropped instead of stalling the publisher
 * @param disableMatchCache whether the cache of subscription matches is disabled
 */
public record LimitOptions(
        int maxConnections,
        int maxControlLineBytes,
        int maxPayloadBytes,
        long maxPendingBytes,
        int maxSubscriptions,
        int maxSubjectTokens,
        int maxClosedClients,
        boolean noHeaderSupport,
        boolean noFastProducerStall,
        boolean disableMatchCache) {

    /** Validates the ranges and copies the collections. */
    public LimitOptions {
        if (maxSubjectTokens < 0 || maxSubjectTokens > 255) {
            throw new IllegalArgumentException(
                    "max_subscription_tokens " + maxSubjectTokens + " is out of range: use 0 (no limit) to 255");
        }
    }

    /** Returns the default options. */
    public static LimitOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.maxConnections = maxConnections;
        builder.maxControlLineBytes = maxControlLineBytes;
        builder.maxPayloadBytes = maxPayloadBytes;
        builder.maxPendingBytes = maxPendingBytes;
        builder.maxSubscriptions = maxSubscriptions;
        builder.maxSubjectTokens = maxSubjectTokens;
        builder.maxClosedClients = maxClosedClients;
        builder.noHeaderSupport = noHeaderSupport;
        builder.noFastProducerStall = noFastProducerStall;
        builder.disableMatchCache = disableMatchCache;
        return builder;
    }

    /** Builds {@link LimitOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private int maxConnections = 65_536;
        private int maxControlLineBytes = 4_096;
        private int maxPayloadBytes = 1_048_576;
        private long maxPendingBytes = 67_108_864L;
        private int maxSubscriptions;
        private int maxSubjectTokens;
        private int maxClosedClients = 10_000;
        private boolean noHeaderSupport;
        private boolean noFastProducerStall;
        private boolean disableMatchCache;

        private Builder() {}

        public Builder maxConnections(int maxConnections) {
            this.maxConnections = maxConnections;
            return this;
        }

        public Builder maxControlLineBytes(int maxControlLineBytes) {
            this.maxControlLineBytes = maxControlLineBytes;
            return this;
        }

        public Builder maxPayloadBytes(int maxPayloadBytes) {
            this.maxPayloadBytes = maxPayloadBytes;
            return this;
        }

        public Builder maxPendingBytes(long maxPendingBytes) {
            this.maxPendingBytes = maxPendingBytes;
            return this;
        }

        public Builder maxSubscriptions(int maxSubscriptions) {
            this.maxSubscriptions = maxSubscriptions;
            return this;
        }

        public Builder maxSubjectTokens(int maxSubjectTokens) {
            this.maxSubjectTokens = maxSubjectTokens;
            return this;
        }

        public Builder maxClosedClients(int maxClosedClients) {
            this.maxClosedClients = maxClosedClients;
            return this;
        }

        public Builder noHeaderSupport(boolean noHeaderSupport) {
            this.noHeaderSupport = noHeaderSupport;
            return this;
        }

        public Builder noFastProducerStall(boolean noFastProducerStall) {
            this.noFastProducerStall = noFastProducerStall;
            return this;
        }

        public Builder disableMatchCache(boolean disableMatchCache) {
            this.disableMatchCache = disableMatchCache;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public LimitOptions build() {
            return new LimitOptions(
                    maxConnections,
                    maxControlLineBytes,
                    maxPayloadBytes,
                    maxPendingBytes,
                    maxSubscriptions,
                    maxSubjectTokens,
                    maxClosedClients,
                    noHeaderSupport,
                    noFastProducerStall,
                    disableMatchCache);
        }
    }
}
