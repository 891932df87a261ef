package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogMark;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * What a replica is worth for continuing its group without a majority.
 *
 * @param server the server that has it
 * @param store the id of that server's store
 * @param group the name of its group, which tells the epochs of the meta group apart
 * @param voters who votes, as its log says
 * @param isLed whether it knows a leader
 * @param isOnHold whether it leads, and the streams wait for more members
 * @param isLoaded whether its state can be read
 * @param isComplete whether none of its streams lacks anything
 * @param last the end of its log
 * @param committed up to where it knows its log to be committed
 * @param applied up to where its state has the effects of the log
 */
record ReplicaStanding(
        String server,
        String store,
        String group,
        Set<String> voters,
        boolean isLed,
        boolean isOnHold,
        boolean isLoaded,
        boolean isComplete,
        LogMark last,
        long committed,
        long applied) {

    /** Asks for that of the group with an id. */
    static final Call<Long, ReplicaStanding> CALL = new Call<>("standing", Long.class, ReplicaStanding.class);

    /** The best one is the greatest: a voter with the latest log, as in an election. All servers agree on it. */
    static final Comparator<ReplicaStanding> BY_WORTH = Comparator.comparing(ReplicaStanding::isVoter)
            .thenComparingLong(standing -> standing.last.term())
            .thenComparingLong(ReplicaStanding::reach)
            .thenComparing(ReplicaStanding::isComplete)
            .thenComparing(ReplicaStanding::server, Comparator.reverseOrder());

    static ReplicaStanding of(String server, String store, Seat seat) {
        ReplicaStatus status = seat.status();
        GroupStatus log = status.log();
        return new ReplicaStanding(
                server,
                store,
                status.group(),
                log.voters(),
                log.leader() != null,
                server.equals(log.leader()) && seat.lacksMembers(),
                status.isLoaded(),
                status.isLoaded() && seat.isCompleteOn(server),
                log.stored().last(),
                log.committed(),
                status.applied());
    }

    /** Those of the servers that are online. Fails unless all of them answer: nobody may be passed over who is only slow, or of an older version. */
    static CompletableFuture<List<ReplicaStanding>> gather(
            ClusterContext cluster, long group, Collection<String> servers) {
        List<CompletableFuture<ReplicaStanding>> answers = servers.stream()
                .filter(cluster.roster()::isOnline)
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
     * Whether it waits to be admitted, because its disk or its log was lost. It may have entries: a leader begins to admit it before it notices that
     * it has no majority. A log that only fails for the moment shows nothing but what is committed, and will vote again.
     */
    boolean hasLostLog() {
        boolean isFailing = voters.isEmpty() && last.index() < 0 && committed >= 0;
        return !isVoter() && !isFailing;
    }

    /** The first entry of a log only names the founders. */
    boolean isEmpty() {
        return last.index() < 1 && applied < 1;
    }

    /** The last index of which it has the entry or the effects. */
    long reach() {
        return Math.max(last.index(), applied);
    }

    /** Whether another replica may hold what this one lacks, although this one has the better log. */
    boolean isRivalledBy(ReplicaStanding other) {
        return !other.server.equals(server) && !other.isEmpty() && (!isComplete || other.applied > reach());
    }

    /** With up to two voters, no entry is committed without this one. What its streams lack, they fetch from the other as usual. */
    boolean hasAllCommitted() {
        return isVoter() && voters.size() <= 2 && isLoaded;
    }

    /** Whether none of these has applied more than this one's log holds. If one has, this one is from an old copy of its disk. */
    boolean covers(List<ReplicaStanding> all) {
        return all.stream().allMatch(other -> other.applied <= reach());
    }

    /** Whether enough of these vote for an election. */
    boolean hasMajorityAmong(List<ReplicaStanding> all) {
        return isVoter()
                && all.stream()
                                .filter(other -> other.isVoter() && voters.contains(other.server))
                                .count()
                        > voters.size() / 2;
    }
}
