package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Histories of streams with two replicas: one disk after the other is lost while messages are published, streams step down or are scaled, and
 * servers crash in the middle of the recovery. Nothing that was acknowledged may be lost.
 */
@Tag("full")
class TwoReplicasSimulationTest {

    private static final List<String> STREAMS = List.of("a", "b", "c", "d");
    private static final int ROUNDS = 4;

    /** The texts of each stream's acknowledged messages, by their sequences. */
    private final Map<String, Map<Long, String>> acknowledged = new TreeMap<>();

    private final List<String> doubled = new ArrayList<>();
    private ClusterSimulation cluster;
    private World world;
    private SimulatedClient client;
    private int published;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("test.seeds", 8));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldLoseNothingThatWasAcknowledged(long seed) {
        cluster = new ClusterSimulation(seed, List.of(2, 3)).found();
        world = cluster.world;
        client = cluster.client;
        STREAMS.forEach(stream -> client.insist("STREAM.CREATE." + stream, config(stream, 2), any -> true));

        for (int round = 0; round < ROUNDS; round++) {
            settle();
            work(false);
            String victim = world.any(world.servers.keySet());
            world.servers.get(victim).kill();
            if (world.random.nextBoolean()) {
                client.order("STREAM.UPDATE.a", config("a", 1));
                work(true, victim);
            }
            cluster.start(
                    victim,
                    world.random.nextInt(4) == 0
                            ? world.servers.get(victim).disk.image(true)
                            : cluster.emptyDisk(victim));
            work(true);
        }
        settle();

        assertThat(doubled).isEmpty();
        assertThat(world.faults).isEmpty();
        assertThat(acknowledged).containsOnlyKeys(STREAMS);
        acknowledged.forEach(
                (stream, messages) -> messages.forEach((sequence, text) -> assertThat(stored(stream, sequence))
                        .as("%s %d", stream, sequence)
                        .isEqualTo(text)));
    }

    private static String config(String stream, int replicas) {
        return "{'name':'" + stream + "','num_replicas':" + replicas + "}";
    }

    /** Afterwards each stream is on two disks again, so that one may be lost. */
    private void settle() {
        world.runFor(Duration.ofSeconds(5));
        client.insist("STREAM.UPDATE.a", config("a", 2), any -> true);
        for (String stream : STREAMS) {
            client.insist(
                    "STREAM.INFO." + stream,
                    "",
                    info -> info.at("/cluster/replicas/0/current").asBoolean(false)
                            && !info.path("cluster").has("desired"));
        }
        cluster.awaitHealth();
    }

    /** @param down the servers that stay down */
    private void work(boolean crashes, String... down) {
        for (int step = world.random.nextInt(10, 60); step > 0; step--) {
            publish(world.any(STREAMS));
            if (world.random.nextInt(6) == 0) {
                client.order("STREAM.LEADER.STEPDOWN." + world.any(STREAMS), "");
            }
            SimulatedServer server = world.any(world.servers.values());
            if (crashes && world.random.nextInt(10) == 0 && !List.of(down).contains(server.name)) {
                crash(server);
            }
            world.runFor(Duration.ofMillis(world.random.nextInt(world.any(List.of(20, 400)))));
        }
    }

    private void crash(SimulatedServer server) {
        world.tell("crash " + server.name);
        boolean isPowerCut = world.random.nextBoolean();
        server.disk.takeImageAfter(world.random.nextInt(40), isPowerCut);
        world.runUntil(Duration.ofSeconds(3), server.disk::isImageTaken);
        server.kill();
        cluster.start(server.name, server.disk.image(isPowerCut));
    }

    private void publish(String stream) {
        String text = "message-" + ++published;
        client.ask(stream, List.of(), text, answer -> {
            long sequence =
                    answer.hasStatus(503) ? 0 : answer.json().path("seq").asLong(0);
            if (sequence > 0
                    && acknowledged
                                    .computeIfAbsent(stream, name -> new TreeMap<>())
                                    .put(sequence, text)
                            != null) {
                doubled.add(stream + ' ' + sequence);
            }
        });
    }

    private String stored(String stream, long sequence) {
        String data = client.insist("STREAM.MSG.GET." + stream, "{'seq':" + sequence + "}", any -> true)
                .at("/message/data")
                .asString();
        return new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8);
    }
}
