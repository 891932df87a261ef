package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster with streams of three replicas, as its meta leader sees it. */
final class SpreadStreams {
    final ClusterSimulation cluster;
    final World world;
    final SimulatedClient client;
    final List<String> names;

    SpreadStreams(long seed, int servers, int streams) {
        this.cluster = new ClusterSimulation(seed, List.of(servers));
        this.world = cluster.world;
        this.client = cluster.client;
        this.names =
                IntStream.range(0, streams).mapToObj(number -> "s" + number).toList();
        world.clockErrorAtStart = Duration.ZERO; // leaders avoid a wrong clock
        cluster.found();
        world.failsTransfers = false;
        world.runFor(Duration.ofSeconds(2));
        names.forEach(name -> client.insist("STREAM.CREATE." + name, configOf(name, ""), any -> true));
    }

    static String configOf(String name, String more) {
        return "{'name':'%s','num_replicas':3,'metadata':{'partition.of':'s'}%s}".formatted(name, more);
    }

    SimulatedServer metaLeader() {
        Supplier<Optional<SimulatedServer>> leader = () -> world.servers.values().stream()
                .filter(server -> server.isAlive() && server.isMetaLeader())
                .findFirst();
        assertThat(world.runUntil(Duration.ofSeconds(30), () -> leader.get().isPresent()))
                .isTrue();
        return leader.get().orElseThrow();
    }

    <T> T atMetaLeader(Function<ClusterMember, CompletableFuture<T>> work) {
        return metaLeader().ask(node -> work.apply(Objects.requireNonNull(node.member())));
    }

    <T> T read(Function<ClusterMember, T> question) {
        return atMetaLeader(member -> CompletableFuture.completedFuture(question.apply(member)));
    }

    /** By the names of the streams; empty for one without a leader. */
    Map<String, String> leaders() {
        return read(member -> member.meta().catalog().streams().stream()
                .collect(Collectors.toMap(
                        stream -> stream.config().name(),
                        stream -> Objects.requireNonNullElse(
                                stream.assignment().leaderIn(member.meta().livePeers()), ""))));
    }

    int ledBy(String server) {
        return Collections.frequency(leaders().values(), server);
    }

    List<AdversarialGroup> logsLedBy(String server) {
        return names.stream()
                .map(name ->
                        client.insist("STREAM.INFO." + name, "", any -> true).path("cluster"))
                .filter(group -> group.path("leader").asString().equals(server))
                .map(group -> group.path("raft_group").asString())
                .distinct()
                .map(group -> cluster.logOf(group.substring(group.lastIndexOf('-') + 1)))
                .toList();
    }

    /** The numbers of streams, in the order of the servers. */
    List<Integer> led() {
        return world.servers.keySet().stream().map(this::ledBy).toList();
    }

    List<Integer> held() {
        return read(member -> world.servers.keySet().stream()
                .map(member.meta().catalog()::replicatedOn)
                .toList());
    }

    /** Kills a server, and starts it again when the others have replaced it. */
    void restart(String server) {
        world.servers.get(server).kill();
        world.runFor(Duration.ofSeconds(6));
        cluster.start(server, world.servers.get(server).disk.image(false));
    }

    /** The elections and transfers of the streams' groups so far. */
    long leaderChanges() {
        return world.story.stream()
                .filter(line -> line.contains("this server leads group"))
                .count();
    }

    /** The first leader of a simulated group is a random one. */
    void awaitEvenLeaders() {
        world.runFor(Duration.ofSeconds(60));
        assertThat(Collections.max(led()) - Collections.min(led()))
                .as("%s", led())
                .isLessThanOrEqualTo(1);
    }
}
