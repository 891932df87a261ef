package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream of 40 MB reaches a server across a round trip of 80 ms. */
@Tag("full")
@Seeded
class DistantCopyTest {

    private static final int MESSAGES = 800;
    private static final String PAYLOAD = ".".repeat(50_000);
    private static final Duration SETTLING = Duration.ofSeconds(70);
    private static final String CONFIG = "{'name':'s','subjects':['s','s.*'],'allow_direct':true,'num_replicas':%d}";

    private final ClusterSimulation cluster = threeServers();
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;

    private static ClusterSimulation threeServers() {
        ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1), List.of(3));
        cluster.world.checkpointBytes = List.of(2_000_000);
        return cluster.found();
    }

    @Test
    void shouldRepairWithSeveralPagesInFlight() {
        SimulatedServer returned = returnAfterMissingAll();

        assertThatItReceivesQuickly(returned);
        cluster.awaitHealth();

        assertThat(client.sequencesAt("S3", "s")).hasSize(MESSAGES);
        assertThat(returned.receivedCallBytes).isLessThan(41_000_000);
    }

    /** Pages that were read before the purge are written after it, also in later batches. */
    @ParameterizedTest
    @ValueSource(ints = {6_000_000, 12_000_000, 20_000_000})
    void shouldNotRestoreWhatIsPurgedWhilePagesAreInFlight(int receivedBytes) {
        SimulatedServer returned = returnAfterMissingAll();
        assertThat(world.runUntil(SETTLING, () -> returned.receivedCallBytes > receivedBytes))
                .isTrue();

        client.insist("STREAM.PURGE.s", "{'filter':'s.1'}", any -> true);
        cluster.awaitHealth();

        assertThat(client.sequencesAt("S3", "s"))
                .containsExactlyElementsOf(LongStream.rangeClosed(1, MESSAGES / 2)
                        .mapToObj(number -> 2 * number)
                        .toList());
    }

    @Test
    void shouldMoveWithSeveralPagesInFlight() {
        String from = client.insist("STREAM.CREATE.s", CONFIG.formatted(1), any -> true)
                .at("/cluster/leader")
                .asString();
        publishAll();
        world.callDelay = Duration.ofMillis(40);

        client.insist("STREAM.PEER.REMOVE.s", "{'peer':'" + from + "'}", any -> true);
        world.runUntil(
                SETTLING, () -> world.servers.values().stream().anyMatch(each -> each.receivedCallBytes > 1_000_000));
        SimulatedServer target = world.servers.values().stream()
                .filter(each -> each.receivedCallBytes > 1_000_000)
                .findFirst()
                .orElseThrow();

        assertThatItReceivesQuickly(target);
        world.runFor(SETTLING);
        assertThat(client.sequencesAt(target.name, "s")).hasSize(MESSAGES);
    }

    /** One page at a time takes three seconds at least. */
    private void assertThatItReceivesQuickly(SimulatedServer server) {
        assertThat(world.runUntil(SETTLING, () -> server.receivedCallBytes > 1_000_000))
                .isTrue();
        assertThat(world.runUntil(Duration.ofSeconds(2), () -> server.receivedCallBytes > 40_000_000))
                .as("%d bytes", server.receivedCallBytes)
                .isTrue();
    }

    private SimulatedServer returnAfterMissingAll() {
        client.insist("STREAM.CREATE.s", CONFIG.formatted(3), any -> true);
        cluster.awaitHealth();
        SimulatedServer stopped = world.servers.get("S3");
        stopped.kill();
        publishAll();
        world.runFor(SETTLING);
        world.callDelay = Duration.ofMillis(40);
        cluster.start("S3", stopped.disk.image(false));
        return world.servers.get("S3");
    }

    private void publishAll() {
        for (int i = 1; i <= MESSAGES; i++) {
            String subject = "s." + i % 2;
            List<String> id = List.of("Nats-Msg-Id: " + i);
            client.gather(
                    "message " + i,
                    heard -> client.ask(subject, id, PAYLOAD, heard),
                    answer -> !answer.hasStatus(503) && !answer.json().has("error"));
        }
    }
}
