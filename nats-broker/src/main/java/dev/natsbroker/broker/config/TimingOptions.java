package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;

/**
 * Intervals and timeouts of client connections.
 *
 * @param pingInterval interval between the server's PINGs
 * @param pingMax unanswered PINGs before a connection is stale
 * @param writeDeadline longest time for one write to a client
 * @param writeTimeout the policy when the write deadline is exceeded
 * @param lameDuckDuration time over which lame duck mode closes the clients
 * @param lameDuckGracePeriod time before lame duck mode closes the first client
 */
public record TimingOptions(
        Duration pingInterval,
        int pingMax,
        Duration writeDeadline,
        WriteTimeoutPolicy writeTimeout,
        Duration lameDuckDuration,
        Duration lameDuckGracePeriod) {

    /** Returns the default options. */
    public static TimingOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .pingInterval(pingInterval)
                .pingMax(pingMax)
                .writeDeadline(writeDeadline)
                .writeTimeout(writeTimeout)
                .lameDuckDuration(lameDuckDuration)
                .lameDuckGracePeriod(lameDuckGracePeriod);
    }

    /** Builds {@link TimingOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder pingInterval(Duration pingInterval) {
            return with(TimingKeys.PING_INTERVAL, pingInterval);
        }

        public Builder pingMax(int pingMax) {
            return with(TimingKeys.PING_MAX, pingMax);
        }

        public Builder writeDeadline(Duration writeDeadline) {
            return with(TimingKeys.WRITE_DEADLINE, writeDeadline);
        }

        public Builder writeTimeout(WriteTimeoutPolicy writeTimeout) {
            return with(TimingKeys.WRITE_TIMEOUT, writeTimeout);
        }

        public Builder lameDuckDuration(Duration lameDuckDuration) {
            return with(TimingKeys.LAME_DUCK_DURATION, lameDuckDuration);
        }

        public Builder lameDuckGracePeriod(Duration lameDuckGracePeriod) {
            return with(TimingKeys.LAME_DUCK_GRACE_PERIOD, lameDuckGracePeriod);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public TimingOptions build() {
            return new TimingOptions(
                    get(TimingKeys.PING_INTERVAL),
                    get(TimingKeys.PING_MAX),
                    get(TimingKeys.WRITE_DEADLINE),
                    get(TimingKeys.WRITE_TIMEOUT),
                    get(TimingKeys.LAME_DUCK_DURATION),
                    get(TimingKeys.LAME_DUCK_GRACE_PERIOD));
        }
    }
}
