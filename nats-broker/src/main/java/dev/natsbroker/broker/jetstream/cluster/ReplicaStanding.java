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

    /** The best one is the greatest. All servers agree on it. */
    static final Comparator<ReplicaStanding> BY_WORTH = Comparator.comparing(ReplicaStanding::isVoter)
            .thenComparing(ReplicaStanding::isComplete)
            .thenComparingLong(standing -> standing.last.term())
            .thenComparingLong(standing -> Math.max(standing.last.index(), standing.applied))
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

    /** Whether its disk or its log was lost. One whose log only fails for the moment still knows what is committed. */
    boolean hasLostLog() {
        return !isVoter() && committed < 0 && last.index() < 0;
    }

    boolean isEmpty() {
        return last.index() < 0 && applied < 0;
    }

    /** With up to two voters, no entry is committed without this one. */
    boolean hasAllCommitted() {
        return isVoter() && voters.size() <= 2 && isComplete;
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
