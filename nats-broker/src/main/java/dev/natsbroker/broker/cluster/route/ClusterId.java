package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a cluster from others of the same name, as sites have that are set up from one template. Each server starts with an id of its
 * own, and adopts an older one of a peer. So the id lasts while servers come and go. Changed on the event loop of {@link Routes}.
 */
final class ClusterId {
    private static final String FIELD = "jvm_cluster_id";

    private volatile String oldest;
    private volatile boolean awaitsPeer;

    /** @param awaitsPeer whether the server has routes to others, whose id it is about to adopt */
    ClusterId(Instant started, String random, boolean awaitsPeer) {
        this.awaitsPeer = awaitsPeer;
        this.oldest = "%012x%s".formatted(started.toEpochMilli(), random);
    }

    /** The id on which the connected servers agree; null while it awaits its first peer. Any thread. */
    @Nullable
    String text() {
        return awaitsPeer ? null : oldest;
    }

    void stopWaiting() {
        awaitsPeer = false;
    }

    /** Returns whether it has adopted the id in the INFO of a peer. */
    boolean adopt(PeerHandshake said) {
        String other = said.text(FIELD);
        boolean isOlder =
                !other.isEmpty() && other.compareTo(oldest) < 0 && other.chars().allMatch(Character::isLetterOrDigit);
        if (isOlder) {
            oldest = other;
        }
        return isOlder;
    }

    PeerHandshake addTo(PeerHandshake info) {
        return info.with(FIELD, oldest);
    }
}
