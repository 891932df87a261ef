package dev.natsbroker.broker.replication;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A replica's view of its group.
 *
 * @param term the current term
 * @param leader the name of the leader, or null if none is known
 * @param committed the commit index, even if this replica does not have all those entries yet
 * @param voters the names of the voting servers; includes this server only if its current replica votes
 * @param followers the progress of the other voters; known only to the leader
 * @param problem why this replica is not participating, with advice for the operator; null if it is
 * @param stored what its log holds
 */
public record GroupStatus(
        long term,
        @Nullable String leader,
        long committed,
        Set<String> voters,
        List<Follower> followers,
        @Nullable String problem,
        Stored stored) {

    /** How many entries a replica may lack and still be current: under load, it is always a few behind. */
    public static final int CURRENT_LAG_MAX = 64;

    /** The status of a replica whose log is not open. */
    public static final GroupStatus UNKNOWN = new GroupStatus(0, null, -1, Set.of(), List.of(), null, Stored.NOTHING);

    /**
     * Another voter as the leader sees it.
     *
     * @param server its name
     * @param lag how many committed entries it lacks
     * @param silentNanos the time since its last response
     */
    public record Follower(String server, long lag, long silentNanos) {}

    /**
     * What a replica has on its disk.
     *
     * @param first the index of the first entry that is not compacted
     * @param last the last entry; before {@code first} if there is none
     * @param bytes the size of the entries
     * @param votedFor the server it voted for in the current term; empty for none
     */
    public record Stored(long first, LogPosition last, long bytes, String votedFor) {
        /** The value for a log that is not open. */
        public static final Stored NOTHING = new Stored(0, LogPosition.START, 0, "");

        /** Whether the log has never held a block. The first entry only lists the initial members, each of which writes it locally. */
        public boolean isUnused() {
            return last.index() < 1;
        }
    }
}
