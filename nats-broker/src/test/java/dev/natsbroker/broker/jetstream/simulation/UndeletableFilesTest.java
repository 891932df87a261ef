package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Search;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files that are no longer needed and cannot be deleted stop nothing, are reported, and go when they can. */
@Tag("full")
@Seeded
class UndeletableFilesTest {

    private static final Predicate<Path> WITH_MESSAGES =
            path -> Damage.isSegment(path) || path.toString().matches(".*(journal.*\\.journal|\\.blob)");

    private SharedGroup group;
    private World world;

    @ParameterizedTest
    @CsvSource({"1, 3, PURGE", "2, 3, DELETE", "3, 1, PURGE", "4, 1, DELETE", "6, 3, PURGE"})
    void shouldServeAndStartAndDeleteThemLater(long seed, int replicas, String removal) {
        group = new SharedGroup(Seeds.or(seed), 3, 500);
        world = group.world;
        create(replicas);
        group.fill("t", 1, 60, 300);
        world.runFor(Duration.ofSeconds(30));
        world.servers.values().forEach(server -> server.disk.failDeletes(WITH_MESSAGES));

        group.client.insist("STREAM." + removal + ".t", "", any -> true);
        create(replicas);
        int next = removal.equals("PURGE") ? 61 : 1;
        group.fill("t", next, next + 59, 0);
        assertReported();
        List.copyOf(world.servers.values()).forEach(this::restart);
        assertReported();
        group.fill("t", next + 60, next + 60, 0);

        world.servers.values().forEach(server -> server.disk.failDeletes(path -> false));
        world.runFor(Duration.ofSeconds(25));
        assertThat(world.servers.keySet())
                .flatMap(server -> group.cluster.placesOf("message-1;...", server))
                .noneMatch(place -> WITH_MESSAGES.test(Path.of(place)));
        assertThat(group.info("t").at("/state/messages").asInt()).isEqualTo(61);
        assertThat(world.faults).isEmpty();
    }

    private void create(int replicas) {
        group.client.insist("STREAM.CREATE.t", "{'name':'t','num_replicas':" + replicas + '}', any -> true);
    }

    private void assertReported() {
        world.runFor(Duration.ofSeconds(15));
        world.runUntil(
                Duration.ofSeconds(75),
                () -> world.story.stream().anyMatch(line -> line.contains("may hold deleted or erased")));
        assertThat(world.faults).isEmpty();
        assertThat(world.story).anyMatch(line -> line.contains("may hold deleted or erased"));
        world.story.clear();
    }

    private void restart(SimulatedServer server) {
        server.kill();
        SimulatedDisk left = server.disk.image(false);
        // The replay needs the names of the segments beyond the checkpoint again.
        left.failDeletes(
                WITH_MESSAGES.and(Search.filesWith(";...", left)::contains).or(path -> path.endsWith("reserve")));
        group.cluster.start(server.name, left);
    }
}
