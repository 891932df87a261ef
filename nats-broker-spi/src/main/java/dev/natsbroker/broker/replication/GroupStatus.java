package dev.natsbroker.broker.replication;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a replica knows of its group.
 *
 * @param term the present term
 * @param leader the name of the server that leads, or null if none is known
 * @param committed up to which index the log is committed, even if this replica does not have all of that yet
 * @param voters the names of the servers that vote; this server is among them only if its present replica does
 * @param followers how far the other voters are; only the leader knows
 * @param problem why this replica takes no part at the moment, with advice for the operator; null if it does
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

    /** Of a replica whose log is not open. */
    public static final GroupStatus UNKNOWN = new GroupStatus(0, null, -1, Set.of(), List.of(), null, Stored.NOTHING);

    /**
     * Another voter as the leader sees it.
     *
     * @param server its name
     * @param lag how many committed entries it lacks
     * @param silentNanos the time since it answered last
     */
    public record Follower(String server, long lag, long silentNanos) {}

    /**
     * What a replica has on its disk.
     *
     * @param first the index of the first entry that is not forgotten
     * @param last the last entry; before {@code first} if there is none
     * @param bytes the size of the entries
     * @param votedFor the server that has its vote in the present term; empty for none
     */
    public record Stored(long first, LogPosition last, long bytes, String votedFor) {
        /** Of a log that is not open. */
        public static final Stored NOTHING = new Stored(0, LogPosition.START, 0, "");

        /** Whether it has never had a block. The first entry only names the founders, each of which writes it by itself. */
        public boolean isUnused() {
            return last.index() < 1;
        }
    }
}
