package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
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
        return new Builder(new OptionValues());
    }

    /** Builds {@link JetStreamAccountOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder maxMemoryBytes(long maxMemoryBytes) {
            return with(JetStreamAccountKeys.MAX_MEMORY, maxMemoryBytes);
        }

        public Builder maxFileBytes(long maxFileBytes) {
            return with(JetStreamAccountKeys.MAX_FILE, maxFileBytes);
        }

        public Builder maxStreams(int maxStreams) {
            return with(JetStreamAccountKeys.MAX_STREAMS, maxStreams);
        }

        public Builder maxConsumers(int maxConsumers) {
            return with(JetStreamAccountKeys.MAX_CONSUMERS, maxConsumers);
        }

        public Builder maxAckPending(int maxAckPending) {
            return with(JetStreamAccountKeys.MAX_ACK_PENDING, maxAckPending);
        }

        public Builder maxBytesRequired(boolean maxBytesRequired) {
            return with(JetStreamAccountKeys.MAX_BYTES_REQUIRED, maxBytesRequired);
        }

        public Builder memoryMaxStreamBytes(long memoryMaxStreamBytes) {
            return with(JetStreamAccountKeys.MEMORY_MAX_STREAM_BYTES, memoryMaxStreamBytes);
        }

        public Builder diskMaxStreamBytes(long diskMaxStreamBytes) {
            return with(JetStreamAccountKeys.DISK_MAX_STREAM_BYTES, diskMaxStreamBytes);
        }

        /** Builds the options. */
        public JetStreamAccountOptions build() {
            return new JetStreamAccountOptions(
                    get(JetStreamAccountKeys.MAX_MEMORY),
                    get(JetStreamAccountKeys.MAX_FILE),
                    get(JetStreamAccountKeys.MAX_STREAMS),
                    get(JetStreamAccountKeys.MAX_CONSUMERS),
                    get(JetStreamAccountKeys.MAX_ACK_PENDING),
                    get(JetStreamAccountKeys.MAX_BYTES_REQUIRED),
                    get(JetStreamAccountKeys.MEMORY_MAX_STREAM_BYTES),
                    get(JetStreamAccountKeys.DISK_MAX_STREAM_BYTES));
        }
    }
}
