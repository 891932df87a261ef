package dev.natsbroker.broker.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Opens this server's replicas of logs. Thread-safe. */
public interface Consensus extends AutoCloseable {

    /**
     * This server's part in a group.
     *
     * @param group names the group among all groups of all clusters: letters, digits and hyphens
     * @param directory holds the log and the votes, and nothing else
     * @param initialMembers the first members: the names of the servers, each with the id that its store had then
     * @param isBootstrapping whether this server is a founder and has never taken part; otherwise a replica without a sound log has forgotten its
     *     promises, and neither votes nor counts before the leader has admitted it as a new member
     * @param firstLeader the founder that stands for the first election without waiting
     * @param checkpoint up to where the owner's files hold the log's effects
     */
    record Membership(
            String group,
            Path directory,
            Map<String, String> initialMembers,
            boolean isBootstrapping,
            String firstLeader,
            LogPosition checkpoint) {}

    /**
     * Opens a replica, which is not {@linkplain ReplicatedLog#eligible eligible} at first. Waits for the device. The listener may be called
     * before this returns.
     */
    ReplicatedLog open(Membership membership, ReplicatedLog.Listener listener) throws IOException;

    /** What a replica is in a log that continues another one. */
    enum Role {
        /** No member, until the leader admits it. */
        NEWCOMER,
        /** The only member if it has voted in the earlier log, else a newcomer. */
        SOLE_MEMBER_IF_VOTER,
        /** The only member, whatever it has missed. */
        SOLE_MEMBER
    }

    /**
     * Begins the log of a new group with all entries of a closed replica, committed or not. A sole member commits them when it is opened. Members
     * of the earlier group cannot reach the new one, which has another name. Waits for the device.
     *
     * @param earlier stays as it is
     * @param next its directory is empty
     * @return false if the earlier log is missing or damaged; what the new directory holds then has to be removed
     */
    boolean continueLog(Membership earlier, Membership next, Role role) throws IOException;

    /** Ends what the logs share, after they were closed. */
    @Override
    void close();
}
