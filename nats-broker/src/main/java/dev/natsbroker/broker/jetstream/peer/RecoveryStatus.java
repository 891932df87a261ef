package dev.natsbroker.broker.jetstream.peer;

import java.util.Objects;

/**
 * The part of a heartbeat that reports lost majorities, and servers that belong to another cluster.
 *
 * @param epoch the epoch of the server's meta group
 * @param rescuedAt the revision of the last rescue in its catalog; 0 for none. An older catalog may name replicas that were abandoned
 * @param missesMembers whether it hears servers of its own cluster that belong to another one now
 * @param refusesRequests whether it rejects requests because of another cluster
 * @param takeover its part in the takeover of a nats-server cluster
 */
public record RecoveryStatus(
        MetaEpoch epoch, long rescuedAt, boolean missesMembers, boolean refusesRequests, TakeoverPhase takeover) {

    /** The status without any rescue or conflict. */
    public static final RecoveryStatus NONE = beforeJoining(TakeoverPhase.NONE);

    /** Rejects an incomplete status. */
    public RecoveryStatus {
        Objects.requireNonNull(epoch);
        takeover = Objects.requireNonNullElse(takeover, TakeoverPhase.NONE);
    }

    /** The status of a server that is no member yet. */
    public static RecoveryStatus beforeJoining(TakeoverPhase takeover) {
        return new RecoveryStatus(MetaEpoch.FIRST, 0, false, false, takeover);
    }
}
