package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Four servers, and a stream {@code s} on three of them whose messages and consumer are in a checkpoint. */
final class MovingStream {

    final ClusterSimulation cluster;
    final World world;
    final SimulatedClient client;
    final List<String> origin;
    final List<String> staying;
    final List<String> target;
    final String newServer;
    private final int payloadBytes;
    private int messages;
    private int erased;

    MovingStream(long seed, int messages, int payloadBytes) {
        this.cluster = new ClusterSimulation(seed, List.of(4));
        this.world = cluster.world;
        this.client = cluster.client;
        this.payloadBytes = payloadBytes;
        world.checkpointBytes = List.of(4 * payloadBytes);
        cluster.found();
        world.servers.values().forEach(server -> server.clockError = Duration.ZERO);
        client.insist("STREAM.CREATE.s", config(3), any -> true);
        client.insist(
                "CONSUMER.CREATE.s.c",
                "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit'}}",
                any -> true);
        publish(messages);
        String ack = client.gather(
                        "$JS.API.CONSUMER.MSG.NEXT.s.c",
                        "",
                        delivery -> !delivery.reply().isEmpty())
                .get(0)
                .reply();
        client.gather(ack, "+ACK", any -> true);
        world.runFor(Duration.ofSeconds(2));
        this.origin = servers();
        this.staying = origin.subList(1, 3);
        this.target = world.servers.keySet().stream()
                .filter(server -> !server.equals(origin.get(0)))
                .toList();
        this.newServer = target.stream()
                .filter(server -> !origin.contains(server))
                .findAny()
                .orElseThrow();
    }

    private static String config(int replicas) {
        return "{'name':'s','num_replicas':%d,'allow_direct':true,'duplicate_window':%d}"
                .formatted(replicas, Duration.ofDays(10).toNanos());
    }

    void publish(int count) {
        IntStream.range(0, count).forEach(any -> send(++messages));
    }

    private JsonNode send(int number) {
        String text = "message-" + number + ';' + ".".repeat(payloadBytes);
        List<SimulatedClient.Heard> acks = client.gather(
                "message " + number,
                answers -> client.ask("s", List.of("Nats-Msg-Id: " + number), text, answers),
                ack -> !ack.hasStatus(503) && !ack.json().has("error"));
        return acks.get(acks.size() - 1).json();
    }

    void erase(int sequence) {
        client.insist("STREAM.MSG.DELETE.s", "{'seq':" + sequence + "}", any -> true);
        erased++;
    }

    /** Does not wait. */
    void orderReplacement() {
        client.order("STREAM.PEER.REMOVE.s", "{'peer':'" + origin.get(0) + "'}");
    }

    void scaleTo(int replicas) {
        client.insist("STREAM.UPDATE.s", config(replicas), any -> true);
    }

    JsonNode info() {
        return client.insist("STREAM.INFO.s", "", info -> info.path("cluster").has("leader"));
    }

    /** Sorted. */
    List<String> servers() {
        JsonNode servers = info().path("cluster");
        return Stream.concat(
                        Stream.of(servers.path("leader").asString()),
                        servers.path("replicas").findValuesAsString("name").stream())
                .sorted()
                .toList();
    }

    void awaitServers(List<String> wanted) {
        for (int i = 0; !servers().equals(wanted) || info().path("cluster").has("desired"); i++) {
            assertThat(i)
                    .as("seconds until the stream is on %s: %s", wanted, world.story)
                    .isLessThan(60);
            world.runFor(Duration.ofSeconds(1));
        }
    }

    void assertWholeOn(List<String> servers) {
        servers.forEach(
                server -> assertThat(client.sequencesAt(server, "s")).as(server).hasSize(messages - erased));
        assertThat(send(1).path("duplicate").asBoolean()).isTrue();
        assertThat(client.insist("CONSUMER.INFO.s.c", "", any -> true)
                        .at("/ack_floor/stream_seq")
                        .asInt())
                .isOne();
    }
}
