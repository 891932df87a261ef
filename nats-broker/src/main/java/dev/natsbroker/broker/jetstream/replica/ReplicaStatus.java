package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.replication.GroupStatus;
import org.jspecify.annotations.Nullable;

/**
 * The status of a replica.
 *
 * @param group the name of its group
 * @param log the status of its log
 * @param applied its applied index
 * @param isLoaded whether the state is loaded, and is not about to be replaced by a copy
 * @param problem what keeps it from working, or null
 * @param checkpoint its last checkpoint
 */
public record ReplicaStatus(
        String group,
        GroupStatus log,
        long applied,
        boolean isLoaded,
        @Nullable String problem,
        CheckpointStatus checkpoint) {

    /** Whether the replica of server {@code self} votes, knows its leader, and has nearly all that is committed. */
    public boolean isCurrent(String self) {
        return isLoaded
                && problem == null
                && log.leader() != null
                && log.voters().contains(self)
                && lag() <= GroupStatus.CURRENT_LAG_MAX;
    }

    /** How many committed entries the state lacks. */
    public long lag() {
        return Math.max(0, log.committed() - applied);
    }
}
