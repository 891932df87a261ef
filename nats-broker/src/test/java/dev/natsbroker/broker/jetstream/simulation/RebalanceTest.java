package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.meta.Rebalance;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import dev.natsbroker.broker.runtime.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@Seeded
class RebalanceTest {
    private static SpreadStreams grown(long seed) {
        SpreadStreams streams = new SpreadStreams(seed, 3, 12);
        streams.names.forEach(
                name -> streams.client.gather(name, "m", ack -> ack.payload().contains("seq")));
        List.of("S4", "S5").forEach(name -> streams.cluster.start(name, new SimulatedDisk(seed)));
        streams.cluster.awaitHealth();
        streams.world.runFor(Duration.ofSeconds(2));
        return streams;
    }

    private static Rebalance plan(SpreadStreams streams) {
        return streams.atMetaLeader(member -> member.rebalancing().plan());
    }

    private static Rebalance start(SpreadStreams streams, Rebalance plan) {
        return streams.atMetaLeader(member -> member.rebalancing().start(plan.id()));
    }

    private static Rebalance await(SpreadStreams streams, Predicate<Rebalance> condition) {
        for (int attempt = 0; attempt < 3_000; attempt++) {
            Rebalance status = streams.read(member -> member.rebalancing().status());
            if (condition.test(status)) {
                return status;
            }
            assertThat(streams.<Long>read(member -> member.meta().catalog().streams().stream()
                            .filter(stream -> stream.move() != null)
                            .count()))
                    .isLessThanOrEqualTo(1);
            streams.world.runFor(Duration.ofMillis(50));
        }
        throw new AssertionError("The rebalance stays "
                + streams.read(member -> member.rebalancing().status()));
    }

    private static Predicate<Rebalance> moving(int step) {
        return status -> status.steps().get(step).progress() != Rebalance.Progress.WAITING;
    }

    @Test
    void shouldSpreadNewPartitionsOverFiveServers() {
        SpreadStreams streams = new SpreadStreams(Seeds.or(1), 5, 12);

        streams.world.runFor(Duration.ofSeconds(70));

        assertThat(streams.held()).allMatch(count -> count <= 8);
        assertThat(streams.led()).allMatch(count -> count == 2 || count == 3);
        assertThat(plan(streams).steps()).isEmpty();
    }

    @Sweep(2)
    void shouldCarryOutThePlanAlthoughTheMetaLeaderCrashes(long seed) {
        SpreadStreams streams = grown(seed);
        Rebalance plan = plan(streams);
        assertThat(plan.steps()).hasSize(14).allMatch(step -> step.bytes() > 0);
        assertThat(streams.held()).containsExactly(12, 12, 12, 0, 0);

        start(streams, plan);
        await(streams, moving(4));
        streams.restart(streams.metaLeader().name);
        Rebalance end = await(streams, status -> !status.isRunning());
        streams.world.runFor(Duration.ofSeconds(90));

        assertThat(end.steps()).allMatch(step -> step.progress() == Rebalance.Progress.DONE);
        assertThat(streams.held())
                .isEqualTo(plan.servers().stream().map(Rebalance.Share::after).toList())
                .allMatch(count -> count <= 8);
        assertThat(streams.led()).allMatch(count -> count <= 3);
        streams.names.forEach(name -> streams.client.insist(
                "STREAM.INFO." + name, "", info -> info.at("/state/messages").asInt() == 1));
        assertThat(streams.world.faults).isEmpty();
    }

    @Test
    void shouldRefuseAPlanAfterTheClusterHasChanged() {
        SpreadStreams streams = grown(Seeds.or(1));
        Rebalance plan = plan(streams);

        streams.client.insist("STREAM.DELETE.s0", "", any -> true);

        assertThatThrownBy(() -> start(streams, plan)).hasMessageContaining("the cluster has changed");
        streams.world.servers.get("S5").kill();
        streams.world.runFor(Duration.ofSeconds(5));
        assertThatThrownBy(() -> plan(streams)).hasMessageContaining("server 'S5' is offline");
    }

    @Test
    void shouldSayWhichServerItWaitsFor() {
        SpreadStreams streams = grown(Seeds.or(1));
        start(streams, plan(streams));

        streams.world.servers.get("S5").kill();
        streams.world.runFor(Duration.ofSeconds(30));

        assertThat(await(streams, Rebalance::isRunning).reason()).contains("waits for server 'S5'");
    }

    @Test
    void shouldCancelTheMoveInProgress() {
        SpreadStreams streams = grown(Seeds.or(1));
        start(streams, plan(streams));
        streams.world.servers.values().forEach(server -> server.losesCalls = true);
        await(streams, moving(0));

        Rebalance end = streams.atMetaLeader(member -> member.rebalancing().cancel());
        streams.world.servers.values().forEach(server -> server.losesCalls = false);
        streams.world.runFor(Duration.ofSeconds(5));

        assertThat(end.state()).isEqualTo(Rebalance.State.CANCELED);
        assertThat(streams.held()).containsExactly(12, 12, 12, 0, 0);
    }

    @Test
    void shouldSkipADeletedStreamAndStopAtOneThatHasChanged() {
        SpreadStreams streams = grown(Seeds.or(1));
        Rebalance plan = start(streams, plan(streams));
        String scaled = plan.steps().get(3).stream().name();

        streams.client.insist("STREAM.DELETE." + plan.steps().get(2).stream().name(), "", any -> true);
        streams.client.insist("STREAM.UPDATE." + scaled, "{'name':'" + scaled + "','num_replicas':5}", any -> true);
        Rebalance end = await(streams, status -> !status.isRunning());

        assertThat(end.state()).isEqualTo(Rebalance.State.FAILED);
        assertThat(end.reason()).contains(scaled);
        assertThat(end.steps())
                .filteredOn(step -> step.progress() == Rebalance.Progress.DONE)
                .hasSize(2);
    }
}
