package dev.natsbroker.broker.jetstream.peer;

import java.util.List;

/**
 * A release of this product, and the rule for mixed clusters: the previous release is supported, and any older one is refused.
 *
 * @param number counts the minor and major releases: 5 for 0.5.0, its pre-releases and its patch releases; 0 if a server reports none
 */
public record ReleaseNumber(int number) {

    /** Written by {@code .ci/set-version} and {@code .ci/record-release}. One more moves the rule. */
    private static final List<String> SERIES = List.of("""
            0.1 0.2 0.3 0.4 0.5 0.6 0.7 0.8 0.9 0.10 0.11
            """.strip().split(" "));

    /** The release of this server. */
    public static final ReleaseNumber OWN = new ReleaseNumber(SERIES.size());

    ReleaseNumber previous() {
        return new ReleaseNumber(number - 1);
    }

    boolean isBefore(ReleaseNumber other) {
        return number < other.number;
    }

    /** Whether this release has no guards for it, and so must not replicate with it. */
    boolean isRefused() {
        return isBefore(OWN.previous());
    }

    @Override
    public String toString() {
        if (number == 0) {
            return "0.4 or earlier";
        }
        return number >= 1 && number <= SERIES.size() ? SERIES.get(number - 1) : "number " + number;
    }
}
