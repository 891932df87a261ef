package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Sweep;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Servers end in the middle of a step-down, or before a checkpoint has followed it. The seed chooses the moment. */
@Tag("full")
class InterruptedStepDownTest {
    private static final int MESSAGES = 20;

    @Sweep(60)
    void shouldKeepTheStreamOnEveryReplicaAndLeaveNothingBehind(long seed) {
        SharedGroup group = new SharedGroup(seed, 3, seed % 2 == 0 ? 2_000 : Integer.MAX_VALUE);
        World world = group.world;
        group.fill("s", 1, MESSAGES, 200);
        List<String> servers = List.copyOf(world.servers.keySet());
        List<String> ending = seed % 3 == 0 ? servers : List.of(world.any(servers));
        boolean isPowerCut = world.random.nextBoolean();

        group.orderStepDown("s", world.any(group.followersOf("s")));
        ending.forEach(server -> world.servers.get(server).disk.takeImageAfter(world.random.nextInt(120), isPowerCut));
        world.runFor(Duration.ofSeconds(2));
        ending.forEach(server -> group.restart(server, isPowerCut));

        group.fill("s", MESSAGES, MESSAGES + 1, 200);
        servers.forEach(
                server -> assertThat(group.client.sequencesAt(server, "s")).hasSize(MESSAGES + 1));
        world.runFor(Duration.ofSeconds(30));
        assertThat(group.cluster.filesOfStreams()).noneMatch(file -> file.contains("waiting"));
        servers.forEach(server -> assertThat(
                        new Damage(world, world.servers.get(server).disk).toMessages(number -> number == 1))
                .as("copies on %s", server)
                .isOne());
        assertThat(world.faults).isEmpty();
    }

    /** The survivor cannot know that the import is committed, so that its export waits again when its group is continued. */
    @Sweep(4)
    void shouldContinueTwoReplicasFromASurvivorThatHasNoCheckpointOfTheImport(long seed) {
        SharedGroup group = new SharedGroup(seed, 2, Integer.MAX_VALUE);
        group.fill("s", 1, MESSAGES, 200);
        String survivor = group.followersOf("s").get(0);
        String emptied = group.leaderOf("s");
        group.lead("s", survivor);

        group.world.servers.get(emptied).kill();
        group.restart(survivor, true);
        group.cluster.start(emptied, group.cluster.emptyDisk(emptied));

        group.fill("s", MESSAGES, MESSAGES + 1, 200);
        assertThat(group.client.sequencesAt(emptied, "s")).hasSize(MESSAGES + 1);
        assertThat(group.world.faults).isEmpty();
    }
}
