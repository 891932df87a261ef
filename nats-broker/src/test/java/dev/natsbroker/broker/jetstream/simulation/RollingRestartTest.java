package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.runtime.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Servers enter lame duck mode one after the other. */
@ParameterizedClass(name = "seed {0}")
@MethodSource("seeds")
@Tag("full")
class RollingRestartTest {
    private static final Duration SETTLING = Duration.ofSeconds(5);

    private final long seed;

    RollingRestartTest(long seed) {
        this.seed = seed;
    }

    static LongStream seeds() {
        return Seeds.sweep(1, 2);
    }

    private static SimulatedServer server(SpreadStreams streams, int index) {
        return List.copyOf(streams.world.servers.values()).get(index);
    }

    private static void restart(SpreadStreams streams, int index) {
        streams.restart(server(streams, index).name);
        streams.world.runFor(SETTLING);
    }

    private static void leave(SpreadStreams streams, int index) {
        server(streams, index).order(ClusterNode::leave);
        streams.world.runFor(SETTLING);
    }

    @Test
    void shouldPassOverAServerThatHasJustRestarted() {
        SpreadStreams streams = new SpreadStreams(seed, 3, 3);
        streams.awaitEvenLeaders();
        restart(streams, 0);

        leave(streams, 1);

        assertThat(streams.led()).containsExactly(0, 0, 3);
    }

    @Test
    void shouldChooseTheFirstToHaveRestartedIfAllHave() {
        SpreadStreams streams = new SpreadStreams(seed, 3, 3);
        restart(streams, 1);
        restart(streams, 0);

        leave(streams, 2);

        assertThat(streams.led()).containsExactly(0, 3, 0);
    }

    @Test
    void shouldServeLargeGroupsUntilTheOneBeforeHasMoved() {
        SpreadStreams streams = new SpreadStreams(seed, 3, 120);
        leave(streams, 0);
        leave(streams, 1);
        restart(streams, 0);
        int fewestServed = streams.ledBy(server(streams, 2).name);

        server(streams, 2).order(ClusterNode::leave);
        for (int i = 0; i < 300; i++) {
            streams.world.runFor(Duration.ofMillis(10));
            fewestServed = Math.min(fewestServed, streams.names.size() - streams.ledBy(""));
        }

        assertThat(fewestServed).isGreaterThanOrEqualTo(80);
        assertThat(streams.led()).containsExactly(120, 0, 0);
    }

    @Test
    void shouldKnowAllMessageIdsOnAFollowerWithoutReadingItsMessages() {
        SpreadStreams streams = new SpreadStreams(seed, 3, 0);
        SimulatedClient client = streams.client;
        client.insist("STREAM.CREATE.s", SpreadStreams.configOf("s", ""), any -> true);
        for (int i = 0; i < 200; i++) {
            client.ask("s", List.of(), "x".repeat(100), answer -> {});
        }
        streams.world.runFor(Duration.ofSeconds(20));
        SimulatedServer leader = streams.world.servers.get(streams.leaders().get("s"));
        for (SimulatedServer server : streams.world.servers.values()) {
            List<Path> segments = server.disk.files(path -> path.toString().endsWith(".seg")).stream()
                    .sorted()
                    .toList();
            server.disk.failReads(segments.get(1)::equals);
        }

        leader.order(ClusterNode::leave);
        streams.world.runFor(SETTLING);

        assertThat(streams.leaders().get("s")).isNotIn("", leader.name);
        assertThat(streams.world.servers.values()).allMatch(server -> server.disk.failedReads() == 0);
    }
}
