package dev.natsbroker.spring.core;

/**
 * How a connection is established at application startup.
 *
 * @since 0.1.0
 */
public enum StartupMode {
    /** Waits only for the first attempt, at most one second; if that fails, keeps retrying in the background until connected. */
    BACKGROUND,

    /** Blocks and retries until connected; startup fails when the timeout elapses. */
    WAIT,

    /** Tries each server once, and fails if none accepts the connection. */
    FAIL_FAST,

    /** Does not connect at startup: the first caller that needs the connection triggers it and waits. */
    ON_DEMAND
}
