package dev.natsbroker.broker.jetstream.peer;

import java.util.Objects;

/**
 * What a heartbeat tells of lost majorities, and of servers that belong to another cluster.
 *
 * @param epoch the epoch of the server's meta group
 * @param rescuedAt the revision of the last rescue in its catalog; 0 for none. An older catalog may name replicas that were given up
 * @param missesMembers whether it hears servers of its own cluster that belong to another one now
 * @param refusesRequests whether it answers no requests because of another cluster
 */
public record RecoveryStatus(MetaEpoch epoch, long rescuedAt, boolean missesMembers, boolean refusesRequests) {

    /** Nothing of the kind has happened. */
    public static final RecoveryStatus NONE = new RecoveryStatus(MetaEpoch.FIRST, 0, false, false);

    /** Refuses one that is not complete. */
    public RecoveryStatus {
        Objects.requireNonNull(epoch);
    }
}
