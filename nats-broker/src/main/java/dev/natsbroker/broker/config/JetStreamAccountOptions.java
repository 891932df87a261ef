package dev.natsbroker.broker.config;

import java.util.Map;

/**
 * Enables JetStream for one account and sets its limits ({@code jetstream} in the account's block). {@value #UNLIMITED} means unlimited.
 *
 * <p>{@link BrokerOptions#jetStreamOf} determines which accounts have JetStream.
 *
 * @param maxMemoryBytes total bytes of all memory streams
 * @param maxFileBytes total bytes of all file streams
 * @param maxStreams streams of the account
 * @param maxConsumers consumers of each stream of the account; 0 means no limit too
 * @param maxAckPending messages that one consumer may leave unacknowledged
 * @param maxBytesRequired whether each stream must set a byte limit
 * @param memoryMaxStreamBytes maximum byte limit of one memory stream; zero also means unlimited
 * @param diskMaxStreamBytes maximum byte limit of one file stream; zero also means unlimited
 * @param tiers the limits by tier ({@code R1} for streams with one replica), where the limits above are those of this server's tier; empty if
 *     they apply to all streams
 */
public record JetStreamAccountOptions(
        long maxMemoryBytes,
        long maxFileBytes,
        int maxStreams,
        int maxConsumers,
        int maxAckPending,
        boolean maxBytesRequired,
        long memoryMaxStreamBytes,
        long diskMaxStreamBytes,
        Map<String, JetStreamAccountOptions> tiers) {

    /** The value that means unlimited. */
    public static final int UNLIMITED = -1;

    /** The tier of streams with one replica, the only tier of a standalone server. */
    public static final String TIER = "R1";

    private static final JetStreamAccountOptions NO_LIMITS = builder().build();

    /** Normalizes negative values to {@value #UNLIMITED}. */
    public JetStreamAccountOptions {
        maxMemoryBytes = Math.max(UNLIMITED, maxMemoryBytes);
        maxFileBytes = Math.max(UNLIMITED, maxFileBytes);
        maxStreams = Math.max(UNLIMITED, maxStreams);
        maxConsumers = Math.max(UNLIMITED, maxConsumers);
        maxAckPending = Math.max(UNLIMITED, maxAckPending);
        memoryMaxStreamBytes = Math.max(UNLIMITED, memoryMaxStreamBytes);
        diskMaxStreamBytes = Math.max(UNLIMITED, diskMaxStreamBytes);
        tiers = Map.copyOf(tiers);
    }

    /** Creates limits that apply to all streams. */
    public JetStreamAccountOptions(
            long maxMemoryBytes,
            long maxFileBytes,
            int maxStreams,
            int maxConsumers,
            int maxAckPending,
            boolean maxBytesRequired,
            long memoryMaxStreamBytes,
            long diskMaxStreamBytes) {
        this(
                maxMemoryBytes,
                maxFileBytes,
                maxStreams,
                maxConsumers,
                maxAckPending,
                maxBytesRequired,
                memoryMaxStreamBytes,
                diskMaxStreamBytes,
                Map.of());
    }

    /** Returns a copy with the given tiers, in which these limits are those of this server's tier. */
    public JetStreamAccountOptions withTiers(Map<String, JetStreamAccountOptions> newTiers) {
        return new JetStreamAccountOptions(
                maxMemoryBytes,
                maxFileBytes,
                maxStreams,
                maxConsumers,
                maxAckPending,
                maxBytesRequired,
                memoryMaxStreamBytes,
                diskMaxStreamBytes,
                newTiers);
    }

    /** Whether limits exist for this server's tier; if not, the account cannot have streams here. */
    public boolean allowStreams() {
        return tiers.isEmpty() || tiers.containsKey(TIER);
    }

    /** Enables JetStream without account limits. */
    public static JetStreamAccountOptions unlimited() {
        return NO_LIMITS;
    }

    /** Returns a builder initialized without limits. */
    public static Builder builder() {
        return new Builder();
    }

    /** Builds {@link JetStreamAccountOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private long maxMemoryBytes = UNLIMITED;
        private long maxFileBytes = UNLIMITED;
        private int maxStreams = UNLIMITED;
        private int maxConsumers = UNLIMITED;
        private int maxAckPending = UNLIMITED;
        private boolean maxBytesRequired;
        private long memoryMaxStreamBytes = UNLIMITED;
        private long diskMaxStreamBytes = UNLIMITED;

        private Builder() {}

        public Builder maxMemoryBytes(long maxMemoryBytes) {
            this.maxMemoryBytes = maxMemoryBytes;
            return this;
        }

        public Builder maxFileBytes(long maxFileBytes) {
            this.maxFileBytes = maxFileBytes;
            return this;
        }

        public Builder maxStreams(int maxStreams) {
            this.maxStreams = maxStreams;
            return this;
        }

        public Builder maxConsumers(int maxConsumers) {
            this.maxConsumers = maxConsumers;
            return this;
        }

        public Builder maxAckPending(int maxAckPending) {
            this.maxAckPending = maxAckPending;
            return this;
        }

        public Builder maxBytesRequired(boolean maxBytesRequired) {
            this.maxBytesRequired = maxBytesRequired;
            return this;
        }

        public Builder memoryMaxStreamBytes(long memoryMaxStreamBytes) {
            this.memoryMaxStreamBytes = memoryMaxStreamBytes;
            return this;
        }

        public Builder diskMaxStreamBytes(long diskMaxStreamBytes) {
            this.diskMaxStreamBytes = diskMaxStreamBytes;
            return this;
        }

        /** Builds the options. */
        public JetStreamAccountOptions build() {
            return new JetStreamAccountOptions(
                    maxMemoryBytes,
                    maxFileBytes,
                    maxStreams,
                    maxConsumers,
                    maxAckPending,
                    maxBytesRequired,
                    memoryMaxStreamBytes,
                    diskMaxStreamBytes);
        }
    }
}
