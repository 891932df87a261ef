package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a returning server tells its operator. */
@Tag("full")
@Seeded
class CatchUpStatusTest {

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(761), List.of(3));
    private final World world = cluster.world;

    /** S3 misses more than the others keep in their logs. */
    @BeforeEach
    void missMessages() {
        world.checkpointBytes = List.of(4_000);
        cluster.found();
        cluster.client.insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3}", any -> true);
        world.runFor(Duration.ofSeconds(2));
        world.servers.get("S3").kill();
        for (int i = 0; i < 50; i++) {
            List<String> id = List.of("Nats-Msg-Id: " + i);
            cluster.client.gather(
                    "a message",
                    acks -> cluster.client.ask("s", id, "x".repeat(500), acks),
                    ack -> !ack.json().has("error"));
        }
        world.runFor(Duration.ofSeconds(70));
    }

    private SimulatedServer restart() {
        cluster.start("S3", world.servers.get("S3").disk.image(false));
        return world.servers.get("S3");
    }

    private void silenceOthers(boolean areSilent) {
        List.of("S1", "S2").forEach(name -> world.servers.get(name).losesHeartbeats = areSilent);
    }

    @Test
    void shouldShowWhatAReplicaLacksAndWaitsFor() {
        SimulatedServer returned = restart();
        returned.losesRepairs = true;
        world.runFor(Duration.ofSeconds(70));

        assertThat(returned.figures().catchingUp()).singleElement().satisfies(replica -> {
            assertThat(replica.stream()).isEqualTo("s");
            assertThat(replica.missingMessages()).isEqualTo(50);
            assertThat(replica.reason()).contains("waits for", "does not respond");
        });
        assertThat(world.servers.get("S1").figures().catchingUp()).isEmpty();

        returned.losesRepairs = false;
        world.runFor(Duration.ofSeconds(70));
        assertThat(returned.figures().catchingUp()).isEmpty();
    }

    @Test
    void shouldNotAskForServersWhoseHeartbeatsAreOnTheirWay() {
        silenceOthers(true);
        restart();
        world.runFor(Duration.ofSeconds(2));
        silenceOthers(false);

        cluster.awaitHealth();

        assertThat(world.story).noneMatch(line -> line.contains("none is online"));
    }

    @Test
    void shouldAskForServersThatStaySilent() {
        silenceOthers(true);
        restart();

        world.runFor(Duration.ofSeconds(10));

        assertThat(world.story)
                .anyMatch(line -> line.contains("waits for the checkpoint of another server (none is online)"));
    }
}
