package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** A cluster whose stream {@code s} shares its group with a neighbour. */
final class SharedGroup {
    final ClusterSimulation cluster;
    final World world;
    final SimulatedClient client;
    final String neighbour;

    SharedGroup(long seed, int servers, int checkpointBytes) {
        this(seed, servers, checkpointBytes, false);
    }

    SharedGroup(long seed, int servers, int checkpointBytes, boolean isEncrypted) {
        this(seed, servers, checkpointBytes, world -> {
            if (isEncrypted) {
                world.encrypting.addAll(List.of("S1", "S2", "S3", "S4", "S5"));
            }
        });
    }

    /** @param setUp runs before the servers start */
    SharedGroup(long seed, int servers, int checkpointBytes, Consumer<World> setUp) {
        this.cluster = new ClusterSimulation(seed, List.of(servers));
        this.world = cluster.world;
        this.client = cluster.client;
        world.checkpointBytes = List.of(checkpointBytes);
        setUp.accept(world);
        cluster.found();
        String group = create("s");
        int tried = 0;
        while (!create("n" + tried).equals(group)) {
            assertThat(++tried).as("streams that are in other groups").isLessThan(10);
        }
        this.neighbour = "n" + tried;
        world.runFor(Duration.ofSeconds(2)); // followers become current
    }

    /** Returns its group. */
    String create(String stream) {
        client.insist(
                "STREAM.CREATE." + stream,
                "{'name':'%s','num_replicas':%d,'allow_atomic':true,'allow_direct':true,'duplicate_window':%d%s}"
                        .formatted(
                                stream,
                                world.servers.size(),
                                Duration.ofDays(10).toNanos(),
                                world.compressing.isEmpty() ? "" : ",'compression':'s2'"),
                any -> true);
        return groupOf(stream);
    }

    JsonNode info(String stream) {
        return client.insist(
                "STREAM.INFO." + stream, "", info -> info.path("cluster").has("leader"));
    }

    String groupOf(String stream) {
        return info(stream).at("/cluster/raft_group").asString();
    }

    String leaderOf(String stream) {
        return info(stream).at("/cluster/leader").asString();
    }

    List<String> followersOf(String stream) {
        return info(stream).at("/cluster/replicas").findValuesAsString("name");
    }

    /** The first answer. */
    SimulatedClient.Heard publish(String subject, String body, String... headers) {
        return client.gather(subject, answers -> client.ask(subject, List.of(headers), body, answers), any -> true)
                .get(0);
    }

    /** Stores the messages with these numbers, which are their sequences, too. */
    void fill(String stream, int from, int to, int bytes) {
        for (int number = from; number <= to; number++) {
            List<String> id = List.of("Nats-Msg-Id: " + number);
            String text = "message-" + number + ';' + ".".repeat(bytes);
            List<SimulatedClient.Heard> acks = client.gather(
                    "message " + number,
                    answers -> client.ask(stream, id, text, answers),
                    ack -> !ack.hasStatus(503) && !ack.json().has("error"));
            assertThat(acks.get(acks.size() - 1).json().path("seq").asInt()).isEqualTo(number);
        }
    }

    /** Does not wait. */
    void orderStepDown(String stream, String successor) {
        client.order("STREAM.LEADER.STEPDOWN." + stream, "{'placement':{'preferred':'" + successor + "'}}");
    }

    /** Asks until that server leads the stream. */
    void lead(String stream, String server) {
        for (int attempt = 0; !leaderOf(stream).equals(server); attempt++) {
            assertThat(attempt).as("step-downs of %s to %s", stream, server).isLessThan(30);
            orderStepDown(stream, server);
            world.runFor(Duration.ofSeconds(2));
        }
    }

    void restart(String server, boolean isPowerCut) {
        world.servers.get(server).kill();
        cluster.start(server, world.servers.get(server).disk.image(isPowerCut));
    }
}
