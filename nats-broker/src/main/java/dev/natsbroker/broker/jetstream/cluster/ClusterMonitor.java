package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import dev.natsbroker.broker.vitals.Timings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the cluster's state for monitoring. Used on the control lane. */
record ClusterMonitor(
        ClusterContext cluster, MetaRescue meta, Groups groups, StreamOwners streamOwners, Reconciler reconciler) {

    /** @param conflict see {@link ClusterNode#conflict} */
    ClusterFigures figures(@Nullable String conflict) {
        Map<Long, ClusterFigures.Group> shown = new TreeMap<>();
        groups.joined()
                .forEach((id, group) -> shown.put(
                        id,
                        show(
                                group.membership(),
                                group.membership().group().servers(),
                                group.streams().copies().size())));
        ClusterFigures.Group ofMeta = show(meta.membership(), cluster.catalog().serverNames(false), 0);
        Map<StreamKey, String> problems = streamProblems(shown);
        Timings commits = cluster.engine().diskVitals().commits().timings();
        return new ClusterFigures(
                cluster.name(),
                ofMeta,
                List.copyOf(shown.values()),
                cluster.catalog().replicatedOn(cluster.self())
                        + cluster.livePeers().replicatedConsumersOn(cluster.self()),
                conflict != null ? conflict : metaProblem(ofMeta),
                meta.loweredQuorum(),
                problems,
                catchingUp(shown, problems),
                cluster.control().operations().list(),
                groups.elections(),
                commits.count(),
                commits.totalNanos(),
                cluster.releases().outdated());
    }

    private ClusterFigures.Group show(GroupMembership membership, Set<String> servers, int streams) {
        ReplicaStatus status = membership.status();
        String leader = Objects.requireNonNullElse(
                cluster.livePeers().leaderOf(membership.group().id()), "");
        List<PeerInfo> replicas = new ClusterInfos(cluster).replicas(servers, leader, status.log());
        return new ClusterFigures.Group(
                ClusterInfos.nameOf(membership),
                leader,
                leader.equals(cluster.self()),
                membership.leaderSince(),
                status,
                replicas,
                streams);
    }

    private @Nullable String metaProblem(ClusterFigures.Group group) {
        if (group.leader().isEmpty()) {
            return ClusterFigures.NO_META_LEADER;
        }
        boolean isCurrent = group.status().isCurrent(cluster.self())
                && streamOwners.local().isServing()
                && cluster.catalog().serverNames(false).contains(cluster.self());
        return isCurrent ? null : "JetStream is not current with the meta leader";
    }

    private Map<StreamKey, String> streamProblems(Map<Long, ClusterFigures.Group> shown) {
        Map<StreamKey, String> problems = new HashMap<>(reconciler.failures());
        for (StreamRecord stream : cluster.catalog().streams()) {
            ClusterFigures.Group group = shown.get(stream.assignment().group());
            Groups.Joined joined = groups.joined().get(stream.assignment().group());
            String problem = joined == null
                    ? null
                    : joined.streams().problemOf(stream.assignment().copy());
            if (problem == null && group != null) {
                problem = problemOf(group);
            }
            if (problem == null && joined != null && joined.membership().lacksMembers()) {
                problem = "its group waits for a majority of "
                        + stream.assignment().servers() + ": start them, or move or scale down the stream";
            }
            if (problem == null && joined != null && joined.leaseProblem() != null) {
                problem = "the replica " + joined.leaseProblem();
            }
            if (problem != null) {
                problems.put(stream.key(), problem);
            }
        }
        return problems;
    }

    private List<ClusterFigures.CatchUp> catchingUp(
            Map<Long, ClusterFigures.Group> shown, Map<StreamKey, String> problems) {
        Map<Long, Long> missing = new HashMap<>();
        groups.progress().values().forEach(progress -> missing.putAll(progress.incomplete()));
        List<ClusterFigures.CatchUp> found = new ArrayList<>();
        problems.forEach((key, problem) -> {
            StreamRecord stream = cluster.catalog().find(key);
            ClusterFigures.Group group =
                    stream == null ? null : shown.get(stream.assignment().group());
            if (stream != null
                    && group != null
                    && (missing.containsKey(stream.assignment().copy()) || isBehind(group))) {
                found.add(new ClusterFigures.CatchUp(
                        key.account(),
                        key.name(),
                        group.name(),
                        missing.getOrDefault(stream.assignment().copy(), 0L),
                        group.status().lag(),
                        problem));
            }
        });
        found.sort(Comparator.comparing(ClusterFigures.CatchUp::account).thenComparing(ClusterFigures.CatchUp::stream));
        return found;
    }

    /** A replica that only lacks a leader has nothing to catch up with. */
    private boolean isBehind(ClusterFigures.Group group) {
        return !group.status().isLoaded()
                || !group.leader().isEmpty() && !group.status().isCurrent(cluster.self());
    }

    private @Nullable String problemOf(ClusterFigures.Group group) {
        if (group.status().problem() != null) {
            return "the replica " + group.status().problem();
        }
        if (group.leader().isEmpty()) {
            return ClusterFigures.NO_GROUP_LEADER;
        }
        if (groups.isFull()) {
            return "the disk is full";
        }
        return group.status().isCurrent(cluster.self()) ? null : "the replica is catching up";
    }

    /** The streams that this server follows and that match the filter. */
    CompletableFuture<List<FollowedStream>> followed(Predicate<StreamKey> wanted) {
        Queue<FollowedStream> found = new ConcurrentLinkedQueue<>();
        Stream<CompletableFuture<Void>> asking = cluster.catalog().streams().stream()
                .filter(stream -> wanted.test(stream.key()))
                .flatMap(stream -> Stream.ofNullable(groups.followed(stream)))
                .map(replica -> replica.thenAccept(found::add));
        return Retries.gather(found, asking).thenApply(List::copyOf);
    }
}
