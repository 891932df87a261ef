package dev.natsbroker.broker.config;

/**
 * Limits which streams and consumers get their own meters, because thousands of them would overload a monitoring system. Total counts are
 * always reported. Has no nats.conf key.
 *
 * @param enabled whether JetStream meters are registered
 * @param maxStreams how many streams get their own meters, chosen by highest message count. Also limits the number of accounts
 * @param maxConsumers how many consumers get their own meters, chosen by most pending and unacknowledged messages
 */
public record JetStreamMeterOptions(boolean enabled, int maxStreams, int maxConsumers) {

    /** Checks the ranges. */
    public JetStreamMeterOptions {
        if (maxStreams < 0 || maxConsumers < 0) {
            throw new IllegalArgumentException("meters of " + maxStreams + " streams and " + maxConsumers
                    + " consumers are out of range: use 0 for none, or more");
        }
    }

    /** Returns the default options. */
    public static JetStreamMeterOptions defaults() {
        return MonitorOptions.defaults().jetStreamMeters();
    }
}
