package dev.natsbroker.broker.vitals;

import java.time.Duration;

/**
 * How long operations of one kind take.
 *
 * @param count how many have ended since the start
 * @param totalNanos what those took together
 * @param mean the mean of the recent ones: those of the last 5 to 10 seconds in which there were any
 * @param longest the longest of the recent ones
 */
public record Timings(long count, long totalNanos, Duration mean, Duration longest) {}
