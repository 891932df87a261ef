package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The servers that keep a stream through a move share its files with the target, and only new servers fetch it. */
@Tag("full")
@Seeded
class ReplacedServerTest {

    private static final int MESSAGES = 40;
    private static final int PAYLOAD_BYTES = 8_000;
    private static final long STREAM_BYTES = MESSAGES * PAYLOAD_BYTES;

    private final MovingStream stream = new MovingStream(Seeds.or(1), MESSAGES, PAYLOAD_BYTES);
    private final World world = stream.world;

    @AfterEach
    void expectNoFaults() {
        assertThat(world.faults).isEmpty();
    }

    /** The most that a server has stored in addition and what it has fetched, from now on. */
    private static LongSupplier costOf(SimulatedServer server) {
        long stored = server.disk.usedBytes();
        long fetched = server.receivedCallBytes;
        AtomicLong most = new AtomicLong(stored);
        server.disk.observe(() -> most.accumulateAndGet(server.disk.usedBytes(), Math::max));
        return () -> most.get() - stored + server.receivedCallBytes - fetched;
    }

    private void assertCheapFor(List<String> staying, Runnable move) {
        List<LongSupplier> costs = staying.stream()
                .map(world.servers::get)
                .map(ReplacedServerTest::costOf)
                .toList();
        move.run();
        assertThat(costs).allSatisfy(cost -> assertThat(cost.getAsLong()).isBetween(1L, STREAM_BYTES / 3));
    }

    @Test
    void shouldReplaceAServerWithoutACopyOnTheOthers() {
        assertCheapFor(stream.staying, () -> {
            stream.orderReplacement();
            stream.publish(2);
            stream.awaitServers(stream.target);
        });

        stream.assertWholeOn(stream.target);
    }

    @Test
    void shouldScaleWithoutACopyOnTheServersThatStay() {
        List<String> all = List.copyOf(world.servers.keySet());
        assertCheapFor(stream.origin, () -> {
            stream.scaleTo(4);
            stream.awaitServers(all);
        });
        stream.assertWholeOn(all);

        assertCheapFor(all, () -> {
            stream.scaleTo(2);
            world.runFor(Duration.ofSeconds(10));
        });
        assertThat(stream.servers()).hasSize(2);
        stream.assertWholeOn(stream.servers());
    }

    /** The new server does not get what it asks for. */
    private void stall() {
        world.servers.get(stream.newServer).losesRepairs = true;
        stream.orderReplacement();
        world.runFor(Duration.ofSeconds(12));
    }

    private void resume() {
        world.servers.get(stream.newServer).losesRepairs = false;
    }

    @Test
    void shouldServeFromTheOldReplicasUntilTheNewOneIsCompleteAndSayWhatItWaitsFor() {
        stall();
        stream.publish(2);

        assertThat(stream.servers()).isEqualTo(stream.origin);
        assertThat(stream.info().at("/cluster/desired/replicas").findValuesAsString("name"))
                .isEqualTo(stream.target);
        stream.assertWholeOn(stream.origin);
        assertThat(world.servers.values().stream().flatMap(server -> server.figures().operations().stream()))
                .singleElement()
                .satisfies(operation -> {
                    assertThat(operation.kind()).isEqualTo("move");
                    assertThat(operation.stream()).isEqualTo("s");
                    assertThat(operation.state()).isEqualTo("repairing");
                    assertThat(Duration.ofNanos(operation.age())).isGreaterThan(Duration.ofSeconds(10));
                });
        assertThat(world.story)
                .filteredOn(line -> line.contains("has made no progress"))
                .singleElement()
                .asString()
                .contains("waits for complete replicas on [" + stream.newServer + "]");

        resume();
        stream.awaitServers(stream.target);
        stream.assertWholeOn(stream.target);
    }

    @Test
    void shouldKeepTheOldReplicasIfTheMoveIsCanceled() {
        stall();

        stream.client.insist("STREAM.CANCEL_MOVE.s", "", any -> true);
        stream.publish(2);
        world.runFor(Duration.ofSeconds(15));

        stream.awaitServers(stream.origin);
        stream.assertWholeOn(stream.origin);
        assertThat(stream.cluster.filesOfStreams()).noneMatch(file -> file.startsWith(stream.newServer));
    }

    @Test
    void shouldLeaveNothingOfAMessageThatIsErasedInSharedFiles() {
        stall();

        stream.client.insist("STREAM.MSG.DELETE.s", "{'seq':5}", any -> true);
        resume();
        stream.awaitServers(stream.target);
        world.runFor(Duration.ofSeconds(5));

        for (String server : stream.target) {
            assertThat(stream.client.sequencesAt(server, "s"))
                    .hasSize(MESSAGES - 1)
                    .doesNotContain(5L);
            assertThat(new Damage(world, world.servers.get(server).disk).toMessages(number -> number == 5))
                    .isZero();
        }
    }

    @Test
    void shouldCopyWhatOnlyTheLeavingServerCanRead() {
        stream.staying.forEach(
                server -> new Damage(world, world.servers.get(server).disk).toMessages(number -> number == 5));

        stream.orderReplacement();
        stream.awaitServers(stream.target);

        stream.assertWholeOn(stream.target);
        assertThat(world.story).anyMatch(line -> line.contains("because the exports lack messages"));
        world.faults.removeIf(fault -> fault.contains("is damaged and is repaired"));
    }

    @Test
    void shouldCopyIfTheExportsCannotBeWritten() {
        stream.staying.forEach(server -> world.servers
                .get(server)
                .disk
                .failWrites(file -> file.toString().contains("waiting")));

        stream.orderReplacement();
        stream.awaitServers(stream.target);

        stream.assertWholeOn(stream.target);
        assertThat(world.story).anyMatch(line -> line.contains("cannot export it for its move"));
    }
}
