package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.simulation.SimulatedClient.Heard;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader that does not know yet that it is deposed still hears what the meta group decides. */
@Tag("full")
@Seeded
class StaleLeaderTest {

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1), List.of(4)).found();
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;

    private List<Path> streamFiles() {
        return world.servers.values().stream()
                .flatMap(server -> server.disk.files(file -> file.endsWith("stream.meta")).stream())
                .toList();
    }

    @Test
    void shouldNotShowAnUncommittedMessageWhenAStepDownHasFailed() {
        SharedGroup group = new SharedGroup(Seeds.or(1), 3, 100_000);
        group.fill("s", 1, 1, 0);
        String leader = group.leaderOf("s");
        String other = group.groupOf("n0");
        AdversarialGroup otherLog = group.cluster.logOf(other.substring(other.lastIndexOf('-') + 1));
        group.orderStepDown("s", group.followersOf("s").get(0));
        group.world.runFor(Duration.ofMillis(40)); // the stream serves what is on its way
        group.world.commitDelay = Duration.ofSeconds(30);
        group.client.ask("s", List.of(), "uncommitted", ack -> {});

        List<Heard> answers = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            if (i % 10 == 9) {
                otherLog.endTerm(); // the server that wins it looks at all its streams
            }
            group.world.runFor(Duration.ofMillis(200));
            group.client.get(group.world.servers.get(leader), "s", "{'seq':2}", answers::add);
        }

        assertThat(answers).noneMatch(answer -> answer.sequence() == 2);
    }

    @Test
    void shouldNotServeTheBeginningOfAStreamWhoseMoveItsSuccessorHasEnded() {
        client.insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3}", any -> true);
        client.gather("s", "kept", ack -> ack.json().has("seq"));
        world.runFor(Duration.ofSeconds(2));
        List<Path> before = streamFiles();
        client.order("STREAM.UPDATE.s", "{'name':'s','num_replicas':4}");
        assertThat(world.runUntil(Duration.ofSeconds(10), () -> !before.containsAll(streamFiles())))
                .isTrue();
        Path target = streamFiles().stream()
                .filter(file -> !before.contains(file))
                .findAny()
                .orElseThrow();
        String group = target.getName(target.getNameCount() - 4).toString(); // GROUP/data/COPY/stream.meta

        cluster.logOf(group).endTerm(Duration.ofSeconds(30));

        world.runFor(Duration.ofSeconds(15));
        List<Heard> answers = new ArrayList<>();
        client.ask("$JS.API.STREAM.MSG.GET.s", List.of(), "{'seq':1}", answers::add);
        client.ask("s", List.of(), "next", answers::add);
        world.runFor(Duration.ofSeconds(2));
        assertThat(world.servers.values())
                .filteredOn(server -> server.listensTo("s"))
                .hasSize(1);
        assertThat(answers).hasSize(2).noneMatch(answer -> answer.json().has("error"));
    }
}
