package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;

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
        maxSubjectTokens = LimitKeys.MAX_SUBJECT_TOKENS.checked(maxSubjectTokens);
    }

    /** Returns the default options. */
    public static LimitOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .maxConnections(maxConnections)
                .maxControlLineBytes(maxControlLineBytes)
                .maxPayloadBytes(maxPayloadBytes)
                .maxPendingBytes(maxPendingBytes)
                .maxSubscriptions(maxSubscriptions)
                .maxSubjectTokens(maxSubjectTokens)
                .maxClosedClients(maxClosedClients)
                .noHeaderSupport(noHeaderSupport)
                .noFastProducerStall(noFastProducerStall)
                .disableMatchCache(disableMatchCache);
    }

    /** Builds {@link LimitOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder maxConnections(int maxConnections) {
            return with(LimitKeys.MAX_CONNECTIONS, maxConnections);
        }

        public Builder maxControlLineBytes(int maxControlLineBytes) {
            return with(LimitKeys.MAX_CONTROL_LINE, maxControlLineBytes);
        }

        public Builder maxPayloadBytes(int maxPayloadBytes) {
            return with(LimitKeys.MAX_PAYLOAD, maxPayloadBytes);
        }

        public Builder maxPendingBytes(long maxPendingBytes) {
            return with(LimitKeys.MAX_PENDING, maxPendingBytes);
        }

        public Builder maxSubscriptions(int maxSubscriptions) {
            return with(LimitKeys.MAX_SUBSCRIPTIONS, maxSubscriptions);
        }

        public Builder maxSubjectTokens(int maxSubjectTokens) {
            return with(LimitKeys.MAX_SUBJECT_TOKENS, maxSubjectTokens);
        }

        public Builder maxClosedClients(int maxClosedClients) {
            return with(LimitKeys.MAX_CLOSED_CLIENTS, maxClosedClients);
        }

        public Builder noHeaderSupport(boolean noHeaderSupport) {
            return with(LimitKeys.NO_HEADER_SUPPORT, noHeaderSupport);
        }

        public Builder noFastProducerStall(boolean noFastProducerStall) {
            return with(LimitKeys.NO_FAST_PRODUCER_STALL, noFastProducerStall);
        }

        public Builder disableMatchCache(boolean disableMatchCache) {
            return with(LimitKeys.DISABLE_MATCH_CACHE, disableMatchCache);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public LimitOptions build() {
            return new LimitOptions(
                    get(LimitKeys.MAX_CONNECTIONS),
                    get(LimitKeys.MAX_CONTROL_LINE),
                    get(LimitKeys.MAX_PAYLOAD),
                    get(LimitKeys.MAX_PENDING),
                    get(LimitKeys.MAX_SUBSCRIPTIONS),
                    get(LimitKeys.MAX_SUBJECT_TOKENS),
                    get(LimitKeys.MAX_CLOSED_CLIENTS),
                    get(LimitKeys.NO_HEADER_SUPPORT),
                    get(LimitKeys.NO_FAST_PRODUCER_STALL),
                    get(LimitKeys.DISABLE_MATCH_CACHE));
        }
    }
}
