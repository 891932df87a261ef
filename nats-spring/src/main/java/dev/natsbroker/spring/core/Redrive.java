package dev.natsbroker.spring.core;

import org.jspecify.annotations.Nullable;

/**
 * Which dead letters are redriven, and how fast.
 *
 * @param filter matches the subjects of the dead letters; null for all
 * @param from the first sequence in the stream of dead letters; null for its first
 * @param to the last sequence there; null for its last
 * @param rate messages per second; null for no limit
 * @param unverified the original subjects whose dead letters are redriven even if their consumer cannot verify them; null for none
 * @since 0.3.0
 */
public record Redrive(
        @Nullable String filter,
        @Nullable Long from,
        @Nullable Long to,
        @Nullable Integer rate,
        @Nullable String unverified) {
    /** Validates the value ranges. */
    public Redrive {
        if (filter != null && filter.isBlank()) {
            throw new IllegalArgumentException("Redrive filter is empty; name a subject, or use Redrive.all()");
        }
        long first = from == null ? 1 : from;
        if (first < 1 || (to != null && to < first)) {
            throw new IllegalArgumentException(
                    "Redrive range is " + from + " to " + to + ", must ascend from at least 1");
        }
        if (rate != null && rate < 1) {
            throw new IllegalArgumentException("Redrive rate is " + rate + ", must be at least 1");
        }
    }

    /** All dead letters of the stream. */
    public static Redrive all() {
        return new Redrive(null, null, null, null, null);
    }

    /** The dead letters whose subjects match {@code filter}. */
    public static Redrive matching(String filter) {
        return new Redrive(filter, null, null, null, null);
    }

    /** Returns a copy that is limited to these sequences, inclusive. */
    public Redrive between(long first, long last) {
        return new Redrive(filter, first, last, rate, unverified);
    }

    /** Returns a copy with this rate. */
    public Redrive perSecond(int messages) {
        return new Redrive(filter, from, to, messages, unverified);
    }

    /**
     * Returns a copy that also takes dead letters which their consumer cannot verify, for example because it was created again.
     *
     * @param subjects matches the subjects of their originals; the application must be allowed to publish to all of them
     */
    public Redrive includingUnverified(String subjects) {
        return new Redrive(filter, from, to, rate, subjects);
    }
}
