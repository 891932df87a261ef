package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.replica.Replica;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reports a leader whose followers are too far away to grant it a lease, so that its consumers deliver nothing. Owned by the control lane. */
final class LeaseWatch {
    /** A pause, or a burst on the link, makes a few responses late. */
    private static final int LATE_REVIEWS = 3;

    private static final int ROUND_TRIPS_PER_TIMEOUT = 3;

    private final ClusterContext cluster;
    private final GroupMembership membership;
    private int lateReviews;
    private @Nullable String problem;

    LeaseWatch(ClusterContext cluster, GroupMembership membership) {
        this.cluster = cluster;
        this.membership = membership;
    }

    /** Why the consumers of the group deliver nothing, or null. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Called about once a second. */
    void review() {
        Duration roundTrip = membership.roundTripBeyondLease();
        if (roundTrip.isZero()) {
            if (problem != null && membership.leaderSince() != null) {
                cluster.log().info(logPrefix() + "holds a lease again");
            }
            lateReviews = 0;
            problem = null;
        } else if (problem == null && ++lateReviews >= LATE_REVIEWS) {
            long seconds = roundTrip.multipliedBy(ROUND_TRIPS_PER_TIMEOUT).toSeconds() + 1;
            problem = "leads without a lease, so consumers deliver nothing: the round trip to a majority takes "
                    + roundTrip.toMillis() + " ms. Check the network, or set jetstream.election_timeout to " + seconds
                    + "s on all servers";
            cluster.log().warn(logPrefix() + problem);
        }
    }

    private String logPrefix() {
        return Replica.logPrefix(membership.status().group());
    }
}
