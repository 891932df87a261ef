package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogPosition;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * How suitable a replica is for continuing its group without a majority.
 *
 * @param server the server that has it
 * @param store the id of that server's store
 * @param group the name of its group, which tells the epochs of the meta group apart
 * @param voters the voters according to its log
 * @param isLed whether it knows a leader
 * @param isOnHold whether it leads, and the streams wait for more members
 * @param isLoaded whether its state can be read
 * @param isComplete whether none of its streams lacks anything
 * @param last the end of its log
 * @param committed its commit index
 * @param applied its applied index
 */
record ReplicaRank(
        String server,
        String store,
        String group,
        Set<String> voters,
        boolean isLed,
        boolean isOnHold,
        boolean isLoaded,
        boolean isComplete,
        LogPosition last,
        long committed,
        long applied) {

    /** Requests the rank of a server's replica of the group with the given id. */
    static final Call<Long, ReplicaRank> CALL = new Call<>("standing", Long.class, ReplicaRank.class);

    /** The best one is the greatest: a voter with the latest log, as in an election. All servers agree on it. */
    static final Comparator<ReplicaRank> BY_WORTH = Comparator.comparing(ReplicaRank::isVoter)
            .thenComparingLong(rank -> rank.last.term())
            .thenComparingLong(ReplicaRank::reach)
            .thenComparing(ReplicaRank::isComplete)
            .thenComparing(ReplicaRank::server, Comparator.reverseOrder());

    static ReplicaRank of(String server, String store, GroupMembership membership) {
        ReplicaStatus status = membership.status();
        GroupStatus log = status.log();
        return new ReplicaRank(
                server,
                store,
                status.group(),
                log.voters(),
                log.leader() != null,
                server.equals(log.leader()) && membership.lacksMembers(),
                status.isLoaded(),
                status.isLoaded() && membership.isCompleteOn(server),
                log.stored().last(),
                log.committed(),
                status.applied());
    }

    /**
     * Collects the ranks of the online servers. Fails unless all of them respond: a server must not be skipped just because it is slow.
     */
    static CompletableFuture<List<ReplicaRank>> gather(ClusterContext cluster, long group, Collection<String> servers) {
        List<CompletableFuture<ReplicaRank>> answers = servers.stream()
                .filter(cluster.livePeers()::isOnline)
                .sorted()
                .map(server -> cluster.ask(server, CALL, group))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
    }

    boolean isVoter() {
        return voters.contains(server);
    }

    /**
     * Whether it waits to be admitted, because its disk or its log was lost. It may have entries: a leader begins to admit it before it
     * notices that it has no majority. A log that fails only temporarily reports only committed entries, and will vote again.
     */
    boolean hasLostLog() {
        boolean isFailing = voters.isEmpty() && last.index() < 0 && committed >= 0;
        return !isVoter() && !isFailing;
    }

    /** The first entry of a log only names the initial members. */
    boolean isEmpty() {
        return last.index() < 1 && applied < 1;
    }

    /** The last index of which it has the entry or the effects. */
    long reach() {
        return Math.max(last.index(), applied);
    }

    /** Whether another replica may hold what this one lacks, although this one has the better log. */
    boolean isRivalledBy(ReplicaRank other) {
        return !other.server.equals(server) && !other.isEmpty() && (!isComplete || other.applied > reach());
    }

    /** With up to two voters, no entry is committed without this one. Its streams fetch missing data from the other replica as usual. */
    boolean hasAllCommitted() {
        return isVoter() && voters.size() <= 2 && isLoaded;
    }

    /** Whether none of the replicas has applied more than this replica's log holds. Otherwise this replica comes from an old copy of its disk. */
    boolean covers(List<ReplicaRank> all) {
        return all.stream().allMatch(other -> other.applied <= reach());
    }

    /** Whether the replicas include enough voters for an election. */
    boolean hasMajorityAmong(List<ReplicaRank> all) {
        return isVoter()
                && all.stream()
                                .filter(other -> other.isVoter() && voters.contains(other.server))
                                .count()
                        > voters.size() / 2;
    }
}
