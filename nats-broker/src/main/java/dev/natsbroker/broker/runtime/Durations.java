package dev.natsbroker.broker.runtime;

import dev.natsbroker.broker.text.GoDuration;

/** Formats durations as in NATS logs and monitoring pages. */
public final class Durations {
    private static final long SECOND = 1_000_000_000;

    private Durations() {}

    /** E.g. {@code 10s}, {@code 1m30s}, {@code 2h0m0s}, {@code 1.5ms}. */
    public static String text(long nanos) {
        return GoDuration.text(nanos);
    }

    /** E.g. {@code 1y2d3h4m5s}: the notation of {@code uptime} and {@code idle}. */
    public static String uptime(long nanos) {
        long seconds = nanos / SECOND;
        long minutes = seconds / 60;
        long hours = minutes / 60;
        long days = hours / 24;
        long years = days / 365;
        StringBuilder text = new StringBuilder();
        if (years > 0) {
            text.append(years).append('y');
        }
        if (days > 0) {
            text.append(days % 365).append('d');
        }
        if (hours > 0) {
            text.append(hours % 24).append('h');
        }
        if (minutes > 0) {
            text.append(minutes % 60).append('m');
        }
        return text.append(seconds % 60).append('s').toString();
    }
}
