package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.LeaderShares;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Returns the leadership of groups to their {@linkplain GroupRecord#home homes}. The meta leader chooses one group at a time, and its leader
 * carries out a {@link GroupTransfer}. Nothing is stored, so a new meta leader only has to look again. Owned by the control lane.
 */
final class LeaderReturns {
    private static final Call<String, Boolean> MAY_RETURN = new Call<>("may-return", String.class, Boolean.class);
    private static final Call<StepDown.TransferRequest, Boolean> RETURN =
            new Call<>("return-leader", StepDown.TransferRequest.class, Boolean.class);

    /** Without a change of leader. Outlasts a transfer that an earlier meta leader has begun, and the recording of a step-down's new home. */
    private static final Duration CALM = Duration.ofSeconds(3);

    private final ClusterContext cluster;
    private final MetaGroup meta;
    private final GroupMembership metaMembership;
    private final StreamOwners streamOwners;
    private final LeadershipTransfer leadership;
    private final HealthyServers healthy;
    private Map<Long, String> leaders = Map.of();

    /** The homes of the groups that were last led by them. */
    private final Map<Long, String> ledByHome = new HashMap<>();

    private long calmSince;
    private CompletableFuture<?> returning = CompletableFuture.completedFuture(null);

    LeaderReturns(
            ClusterContext cluster,
            MetaGroup meta,
            GroupMembership metaMembership,
            StreamOwners streamOwners,
            LeadershipTransfer leadership) {
        this.cluster = cluster;
        this.meta = meta;
        this.metaMembership = metaMembership;
        this.streamOwners = streamOwners;
        this.leadership = leadership;
        this.healthy = new HealthyServers(cluster);
        this.calmSince = cluster.clusterClock().nanoTime();
    }

    void start() {
        cluster.answer(MAY_RETURN, home -> CompletableFuture.completedFuture(mayReturnTo(home)));
        cluster.answer(RETURN, request -> {
            ReplicatedStreamOwner streamOwner = streamOwners.led().get(request.group());
            GroupRecord group = cluster.catalog().groups().get(request.group());
            return streamOwner != null
                            && group != null
                            && group.home().equals(request.server())
                            && mayReturnTo(request.server())
                    ? leadership
                            .transferGroup(streamOwner, request.server(), "that is the home of the group")
                            .thenApply(LeaderReturns::requireServed)
                    : CompletableFuture.completedFuture(false);
        });
    }

    private static boolean requireServed(boolean isServed) {
        if (!isServed) {
            throw JetStreamError.RAFT_GENERAL.toException("the other server has not begun to lead in time");
        }
        return true;
    }

    /** Called about once a second. */
    void review() {
        healthy.review();
        Map<Long, String> before = leaders;
        leaders = presentLeaders();
        reviewHomes(before);
        if (!meta.isLeader() || !isEnabled() || !returning.isDone() || !leaders.equals(before) || isClusterChanging()) {
            calmSince = cluster.clusterClock().nanoTime();
        } else if (cluster.clusterClock().hasPassed(cluster.clusterClock().scaled(CALM), calmSince)) {
            returning = returnFirstOf(new LeaderShares(cluster.catalog(), leaders).returningTo(healthy.names()));
        }
    }

    /** A group counts as lost at the second review with another leader: by then, a step-down has recorded its new home. */
    private void reviewHomes(Map<Long, String> before) {
        ledByHome.keySet().retainAll(cluster.catalog().groups().keySet());
        for (GroupRecord group : cluster.catalog().groups().values()) {
            String leader = leaders.get(group.id());
            if (group.home().equals(leader)) {
                ledByHome.put(group.id(), group.home());
            } else if (leader != null && leader.equals(before.get(group.id()))) {
                String former = ledByHome.remove(group.id());
                if (group.home().equals(former) && cluster.catalog().isUsed(group)) {
                    healthy.lostGroup(group.home());
                }
            }
        }
    }

    private boolean isEnabled() {
        return cluster.parts().returnsLeaders().getAsBoolean();
    }

    private Map<Long, String> presentLeaders() {
        Map<Long, String> present = new HashMap<>();
        for (long group : cluster.catalog().groups().keySet()) {
            String leader = cluster.livePeers().leaderOf(group);
            if (leader != null) {
                present.put(group, leader);
            }
        }
        return present;
    }

    private boolean isClusterChanging() {
        Set<String> removed = cluster.catalog().serverNames(true);
        return cluster.catalog().rebalance().isRunning()
                || cluster.livePeers().isAnyTakingOver()
                || cluster.livePeers().online().values().stream()
                        .anyMatch(server -> server.presence() != Heartbeat.Presence.STAYING || server.isRepairing())
                || cluster.catalog().streams().stream()
                        .anyMatch(stream ->
                                stream.move() != null || !stream.evacuated().isEmpty() || isOnRemoved(stream, removed));
    }

    /** A removed server that is down for good, and that no other can replace, must not stop all returns. */
    private boolean isOnRemoved(StreamRecord stream, Set<String> removed) {
        return stream.assignment().servers().stream()
                .anyMatch(server ->
                        removed.contains(server) && cluster.livePeers().isOnline(server));
    }

    /** A home that lags does not hold up the others. */
    private CompletableFuture<?> returnFirstOf(List<GroupRecord> groups) {
        if (groups.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        GroupRecord first = groups.get(0);
        return isReady(first.home())
                .thenCompose(isReady -> isReady
                        ? bringHome(first)
                        : returnFirstOf(groups.stream()
                                        .filter(group -> !group.home().equals(first.home()))
                                        .toList())
                                .thenApply(done -> false));
    }

    /** Only the leader of a group knows how far its followers lag. */
    private CompletableFuture<Boolean> isReady(String home) {
        List<CompletableFuture<Boolean>> answers = cluster.catalog().groups().values().stream()
                .filter(group ->
                        group.servers().contains(home) && cluster.catalog().isUsed(group))
                .map(group -> leaders.getOrDefault(group.id(), ""))
                .distinct()
                .map(leader -> cluster.ask(leader.isEmpty() ? null : leader, MAY_RETURN, home)
                        .exceptionally(failure -> false))
                .toList();
        return Retries.gather(answers, answers.stream())
                .thenApply(all -> all.stream().allMatch(answer -> answer.getNow(false))
                        && (home.equals(cluster.self())
                                || metaMembership.successors().contains(home)));
    }

    private CompletableFuture<Boolean> bringHome(GroupRecord group) {
        if (!meta.isLeader() || isClusterChanging()) {
            return CompletableFuture.completedFuture(false);
        }
        return cluster.askToWrite(
                        leaders.get(group.id()), RETURN, new StepDown.TransferRequest(group.id(), group.home()))
                .exceptionally(failure -> {
                    cluster.log()
                            .warn("JetStream: group " + group.id() + " has not returned to server '" + group.home()
                                    + "', next attempt in "
                                    + healthy.failed(group.home()).toSeconds()
                                    + " s at the earliest: "
                                    + Retries.causeOf(failure).getMessage());
                    return false;
                });
    }

    /** Whether the home is current in all groups that this server leads, and a transfer would interrupt no step-down or snapshot here. */
    private boolean mayReturnTo(String home) {
        return isEnabled()
                && !leadership.isSteppingDown()
                && cluster.control().operations().list().stream()
                        .noneMatch(operation -> operation.kind().equals("snapshot"))
                && streamOwners.led().values().stream().allMatch(streamOwner -> isCurrent(home, streamOwner));
    }

    private boolean isCurrent(String home, ReplicatedStreamOwner streamOwner) {
        GroupMembership membership = streamOwner.membership();
        return !streamOwner.isHandingOver()
                && (home.equals(cluster.self())
                        || !membership.group().servers().contains(home)
                        || membership.successors().contains(home));
    }
}
