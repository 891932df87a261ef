package dev.natsbroker.test;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.monitoring.JetStreamView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the leaders in a cluster and waits for elections, which take real time regardless of the broker's clock. */
final class Leaders {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final TestCluster cluster;

    Leaders(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Waits until each group with a running majority has a leader, and the running servers have caught up with it. */
    void awaitAll() {
        long begin = System.nanoTime();
        for (List<String> problems = problems(); !problems.isEmpty(); problems = problems()) {
            pause(begin, "JetStream is not ready", String.join(", ", problems) + "; the broker's log says why");
        }
    }

    private List<String> problems() {
        Map<String, ClusterFigures> running = new TreeMap<>();
        nodes().forEach((name, node) -> running.put(
                name,
                node.figures().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join()));
        List<String> problems = new ArrayList<>();
        running.forEach((name, figures) -> {
            ClusterFigures.Group meta = figures.meta();
            if (meta == null || figures.metaProblem() != null) {
                problems.add(name + " says \"" + figures.metaProblem() + '"');
            } else {
                Stream.concat(Stream.of(meta), figures.groups().stream())
                        .filter(group ->
                                hasMajority(group, name, running.keySet()) && !isReady(group, name, running.keySet()))
                        .forEach(group -> problems.add(name + " is not current in group " + group.name()));
            }
        });
        return problems;
    }

    private static boolean hasMajority(ClusterFigures.Group group, String server, Set<String> running) {
        List<String> members = Stream.concat(
                        Stream.of(server), group.replicas().stream().map(PeerInfo::name))
                .distinct()
                .toList();
        return members.stream().filter(running::contains).count() > members.size() / 2;
    }

    /** A server caches the announced leader for a few seconds, so the Raft log must confirm it. */
    private static boolean isReady(ClusterFigures.Group group, String server, Set<String> running) {
        return running.contains(group.leader())
                && group.leader().equals(group.status().log().leader())
                && group.status().isCurrent(server)
                && group.replicas().stream().noneMatch(peer -> peer.offline() && running.contains(peer.name()));
    }

    /**
     * The number of the server that serves a stream, as soon as exactly one does.
     *
     * @throws IllegalArgumentException if there is no such stream
     */
    int await(String account, String stream) {
        long begin = System.nanoTime();
        while (true) {
            int[] serving = IntStream.rangeClosed(1, cluster.servers().size())
                    .filter(number -> serves(cluster.server(number).broker(), account, stream))
                    .toArray();
            if (serving.length == 1) {
                return serving[0];
            }
            requireStream(account, stream);
            pause(
                    begin,
                    "Stream " + stream + " has no leader",
                    "a majority of its servers has to run and be connected");
        }
    }

    private void requireStream(String account, String stream) {
        if (cluster.hasNetwork() && !namesIn(account).contains(stream)) {
            // If the meta leader died right after creating the stream, the other servers learn of it from the next
            // leader.
            cluster.awaitJetStream();
        }
        List<String> known = namesIn(account);
        if (!known.contains(stream)) {
            throw new IllegalArgumentException(
                    "There is no stream \"" + stream + "\"; the running servers know " + known);
        }
    }

    private List<String> namesIn(String account) {
        return streamsOf(account)
                .map(each -> each.key().name())
                .distinct()
                .sorted()
                .toList();
    }

    private static boolean serves(NatsBroker server, String account, String stream) {
        JetStreamView jetStream = server.isRunning() ? server.view().jetStream() : null;
        JetStreamAccount streams = jetStream == null ? null : jetStream.engine().account(account);
        return streams != null
                && streams.snapshot().stream().anyMatch(each -> each.name().equals(stream) && each.consumers() != null);
    }

    /** The names of an account's streams that have several replicas. */
    List<String> replicatedStreams(String account) {
        return streamsOf(account)
                .filter(stream -> stream.assignment().isReplicated())
                .map(stream -> stream.key().name())
                .distinct()
                .toList();
    }

    private Stream<StreamRecord> streamsOf(String account) {
        return nodes().values().stream()
                .flatMap(node -> Stream.ofNullable(node.member()))
                .flatMap(member -> member.meta().catalog().streamsOf(account).stream());
    }

    private Map<String, ClusterNode> nodes() {
        Map<String, ClusterNode> nodes = new TreeMap<>();
        for (NatsBroker server : cluster.running()) {
            JetStreamView jetStream = server.view().jetStream();
            ClusterNode node = jetStream == null ? null : jetStream.cluster();
            if (node != null) {
                nodes.put(server.view().serverName(), node);
            }
        }
        return nodes;
    }

    private static void pause(long beginNanos, String failure, String advice) {
        if (System.nanoTime() - beginNanos > PATIENCE.toNanos()
                || Thread.currentThread().isInterrupted()) {
            throw new IllegalStateException(failure + " after " + PATIENCE + ": " + advice);
        }
        LockSupport.parkNanos(PAUSE_NANOS);
    }
}
