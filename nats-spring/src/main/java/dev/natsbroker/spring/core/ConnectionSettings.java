package dev.natsbroker.spring.core;

import java.time.Duration;

/**
 * Startup and shutdown settings of a {@link DefaultNatsConnectionFactory}.
 *
 * @param startup how to connect at application startup
 * @param waitTimeout how long startup ({@link StartupMode#WAIT}) and callers wait for the connection to be established
 * @param retryDelay delay between attempts to establish the initial connection
 * @param drainTimeout how long shutdown waits for in-flight messages before it closes the connection
 * @since 0.1.0
 */
public record ConnectionSettings(
        StartupMode startup, Duration waitTimeout, Duration retryDelay, Duration drainTimeout) {
    /** The defaults: background startup, 10 s wait timeout, 2 s retry delay and 10 s drain timeout. */
    public static final ConnectionSettings DEFAULTS = new ConnectionSettings(
            StartupMode.BACKGROUND, Duration.ofSeconds(10), Duration.ofSeconds(2), Duration.ofSeconds(10));

    /**
     * Validates the values.
     *
     * @throws IllegalArgumentException if a duration is negative, or the retry delay is not positive
     */
    public ConnectionSettings {
        requireNotNegative("waitTimeout", waitTimeout);
        requireNotNegative("drainTimeout", drainTimeout);
        if (retryDelay.isNegative() || retryDelay.isZero()) {
            throw new IllegalArgumentException("retryDelay is " + retryDelay + ", but must be more than 0");
        }
    }

    private static void requireNotNegative(String name, Duration value) {
        if (value.isNegative()) {
            throw new IllegalArgumentException(name + " is " + value + ", but must not be negative");
        }
    }
}
