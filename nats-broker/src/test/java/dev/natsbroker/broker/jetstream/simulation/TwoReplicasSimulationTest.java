package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.engine.Deadline;
import dev.natsbroker.broker.runtime.Sweep;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import tools.jackson.databind.JsonNode;

/**
 * Histories of streams with two replicas: one disk after the other is lost while messages are published, streams step down or are scaled, and
 * servers crash in the middle of the recovery. Nothing that was acknowledged may be lost, nothing is stored twice, and after the last
 * fault each stream takes messages again by itself.
 */
@Tag("full")
class TwoReplicasSimulationTest {

    private static final List<String> STREAMS = List.of("a", "b", "c", "d");
    private static final int ROUNDS = 4;

    /** The texts of each stream's acknowledged messages, by their sequences. */
    private final Map<String, Map<Long, String>> acknowledged = new TreeMap<>();

    /** The number of each stream's latest acknowledged message. */
    private final Map<String, Integer> latestAcknowledged = new TreeMap<>();

    private final List<String> doubled = new ArrayList<>();
    private ClusterSimulation cluster;
    private World world;
    private SimulatedClient client;
    private int published;

    @Sweep(value = 8, varied = 2)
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
        awaitProgress();
        settle();

        assertThat(doubled).isEmpty();
        assertThat(world.faults).isEmpty();
        assertThat(acknowledged).containsOnlyKeys(STREAMS);
        acknowledged.forEach((stream, messages) -> {
            Map<Long, String> stored = contentsOf(stream);
            assertThat(stored).as(stream).containsAllEntriesOf(messages);
            assertThat(stored.values()).as(stream).doesNotHaveDuplicates();
        });
    }

    /** Before {@link #settle}, whose update might set something in motion. */
    private void awaitProgress() {
        Deadline deadline = new Deadline(Deadline.USUAL, world::nanoTime, () -> {
            STREAMS.forEach(this::publish);
            world.runFor(Duration.ofSeconds(1));
        });
        int earlier = published;
        for (String stream : STREAMS) {
            deadline.await("a new message in " + stream, () -> latestAcknowledged.getOrDefault(stream, 0) > earlier);
            deadline.await("the replicas of " + stream, () -> {
                JsonNode servers =
                        client.insist("STREAM.INFO." + stream, "", any -> true).path("cluster");
                return !servers.has("desired")
                        && servers.findValues("current").stream().allMatch(JsonNode::asBoolean);
            });
        }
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
        int number = ++published;
        String text = "message-" + number;
        client.ask(stream, List.of(), text, answer -> {
            long sequence =
                    answer.hasStatus(503) ? 0 : answer.json().path("seq").asLong(0);
            latestAcknowledged.merge(stream, sequence > 0 ? number : 0, Math::max);
            if (sequence > 0
                    && acknowledged
                                    .computeIfAbsent(stream, name -> new TreeMap<>())
                                    .put(sequence, text)
                            != null) {
                doubled.add(stream + ' ' + sequence);
            }
        });
    }

    private Map<Long, String> contentsOf(String stream) {
        long last = client.insist("STREAM.INFO." + stream, "", any -> true)
                .at("/state/last_seq")
                .asLong();
        Map<Long, String> contents = new TreeMap<>();
        LongStream.rangeClosed(1, last).forEach(sequence -> contents.put(sequence, stored(stream, sequence)));
        return contents;
    }

    private String stored(String stream, long sequence) {
        String data = client.insist("STREAM.MSG.GET." + stream, "{'seq':" + sequence + "}", any -> true)
                .at("/message/data")
                .asString();
        return new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8);
    }
}
