package dev.natsbroker.broker.jetstream.peer;

/**
 * A release of this product, and the rule for mixed clusters: the previous release is supported, the one before it works with a warning, and
 * any older one is refused.
 *
 * @param number counts the releases: 5 for 0.5.0 and its patch releases
 */
public record ReleaseNumber(int number) {

    /** The release of this server. Raising it moves the rule. */
    public static final ReleaseNumber OWN = new ReleaseNumber(7);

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
        return "0." + number;
    }
}
