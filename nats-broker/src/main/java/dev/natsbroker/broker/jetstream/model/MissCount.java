package dev.natsbroker.broker.jetstream.model;

/**
 * How many messages a consumer has missed for one cause.
 *
 * @param firstNanos when it missed the first one, since the epoch
 * @param lastNanos when it missed the last one
 */
public record MissCount(MissCause cause, long count, long firstNanos, long lastNanos) {}
