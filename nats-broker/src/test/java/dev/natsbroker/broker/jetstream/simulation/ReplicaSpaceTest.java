package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@Seeded
class ReplicaSpaceTest {

    @Test
    void shouldCompactTheNewestSegmentOfEachReplicaWithinAMinute() throws IOException {
        SpreadStreams streams = new SpreadStreams(Seeds.or(1), 3, 0);
        streams.client.insist("STREAM.CREATE.s", SpreadStreams.configOf("s", ",'max_msgs':1"), any -> true);
        streams.client.gather("s", "m".repeat(800), ack -> ack.payload().contains("seq"));
        streams.client.gather("s", "kept", ack -> ack.payload().contains("seq"));

        streams.world.runFor(Duration.ofSeconds(40));

        for (SimulatedServer server : streams.world.servers.values()) {
            long bytes = 0;
            for (Path path : server.disk.files(each -> each.toString().contains("msgs"))) {
                bytes += server.disk.read(path).length;
            }
            assertThat(bytes).as(server.name).isBetween(1L, 500L);
        }
    }

    @Sweep(4)
    void shouldAnswerThePublishesInFlightWhenDisksFill(long seed) {
        SpreadStreams streams = new SpreadStreams(seed, 3, 1);
        streams.client.gather("s0", "first", ack -> ack.payload().contains("seq"));
        Random random = new Random(seed);
        Set<Integer> answered = new HashSet<>();
        streams.world.servers.values().stream()
                .filter(server -> random.nextInt(3) > 0)
                .forEach(server -> server.disk.fillAfter(random.nextInt(40)));

        IntStream.range(0, 50)
                .forEach(
                        number -> streams.client.ask("s0", List.of(), "m".repeat(300), answer -> answered.add(number)));
        streams.world.runFor(Duration.ofSeconds(10));

        assertThat(answered).hasSize(50);
    }

    @Test
    void shouldFinishCompactingWithoutFurtherWrites() {
        SpreadStreams streams = new SpreadStreams(Seeds.or(1), 3, 0);
        streams.client.insist("STREAM.CREATE.s", SpreadStreams.configOf("s", ",'subjects':['s.*']"), any -> true);
        for (int i = 0; i < 32; i++) {
            streams.client.gather(
                    i % 4 == 0 ? "s.kept" : "s.purged",
                    "m".repeat(100),
                    ack -> ack.payload().contains("seq"));
        }

        streams.client.insist("STREAM.PURGE.s", "{'filter':'s.purged'}", any -> true);
        streams.world.runFor(Duration.ofSeconds(200));

        for (SimulatedServer server : streams.world.servers.values()) {
            assertThat(server.disk.files(path -> path.toString().matches(".*\\d{20}\\.seg")))
                    .as("only the newest segment of %s is not compacted", server.name)
                    .hasSize(1);
        }
    }
}
