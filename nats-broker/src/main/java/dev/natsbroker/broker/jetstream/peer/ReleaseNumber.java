package dev.natsbroker.broker.jetstream.peer;

import java.util.List;

/**
 * A release of this product, and the rule for mixed clusters: the previous release is supported, the one before it works with a warning, and
 * any older one is refused.
 *
 * @param number counts the minor and major releases: 5 for 0.5.0, its pre-releases and its patch releases
 */
public record ReleaseNumber(int number) {

    /** Written by {@code .ci/set-version} and {@code .ci/record-release}. One more moves the rule. */
    private static final List<String> SERIES = List.of("""
            0.1 0.2 0.3 0.4 0.5 0.6 0.7 0.8 0.9 0.10
            """.strip().split(" "));

    /** The release of this server. */
    public static final ReleaseNumber OWN = new ReleaseNumber(SERIES.size());

    /** The release of a server that reports none, as those up to 0.4.0 do. */
    public static ReleaseNumber of(ServerProfile profile) {
        if (profile.keepsMessages()) {
            return new ReleaseNumber(4);
        }
        return new ReleaseNumber(profile.importsStores() ? 3 : 2);
    }

    ReleaseNumber previous() {
        return new ReleaseNumber(number - 1);
    }

    boolean isBefore(ReleaseNumber other) {
        return number < other.number;
    }

    /** Whether a cluster with it is outside of what this release promises. */
    boolean isOutdated() {
        return isBefore(OWN.previous());
    }

    /** Whether this release has no guards for it, and so must not replicate with it. */
    boolean isRefused() {
        return isBefore(OWN.previous().previous());
    }

    @Override
    public String toString() {
        return number >= 1 && number <= SERIES.size() ? SERIES.get(number - 1) : "number " + number;
    }
}
