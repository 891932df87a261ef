package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Sweep;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A client uses a stream with atomic batches and purges, a compare-and-set register and a work queue.
 *
 * <p>About 30 faults overlap: kills and power failures during a write, pauses, partitions, lost terms, clock skew of hours, step-downs, scaling and
 * moves. One server also gets failing writes, corrupt files and empty disks. A quarter of the seeds corrupt different messages on all servers. In a
 * third, the reads of any servers fail for up to two seconds. Finally, each replica becomes leader in turn and is compared with the responses that
 * the client received. The counts of missed messages may lack only those of a change that a failed read has interrupted.
 */
@Tag("full")
class ClusterSimulationTest {

    private static final int STORY_LINES = Integer.getInteger("simulation.lines", 60);

    @Sweep(value = 40, varied = 12)
    void shouldKeepWhatWasAcknowledgedOnEveryReplica(long seed) {
        run(new ClusterSimulation(seed), seed);
    }

    @Sweep(4)
    void shouldKeepItWhenSomeServersEncrypt(long seed) {
        ClusterSimulation simulation = new ClusterSimulation(seed);
        simulation.world.encrypting.addAll(List.of("S1", "S2"));
        run(simulation, seed);
        assertThat(simulation.world.servers.values())
                .anyMatch(server ->
                        !server.disk.files(path -> path.endsWith("store.keys")).isEmpty());
    }

    @Sweep(10)
    void shouldKeepItWhenSomeServersCompressSegments(long seed) {
        ClusterSimulation simulation = new ClusterSimulation(seed);
        simulation.world.compressing.addAll(List.of("S1", "S2", "S4"));
        run(simulation, seed);
    }

    private static void run(ClusterSimulation simulation, long seed) {
        try {
            simulation.run();
        } catch (RuntimeException | AssertionError e) {
            List<String> story = simulation.world.story;
            throw new AssertionError(
                    "Seed " + seed + ":\n"
                            + String.join("\n", story.subList(Math.max(0, story.size() - STORY_LINES), story.size())),
                    e);
        }
    }

    /** The least amounts of work hold for this history. {@link ReproducibleRunTest} compares those of any seed. */
    @Test
    void shouldTellTheSameStoryForTheSameSeed() {
        ClusterSimulation first = new ClusterSimulation(7);
        ClusterSimulation second = new ClusterSimulation(7);

        assertThat(first.run()).isGreaterThan(20).isEqualTo(second.run());
        assertThat(first.followerAnswers()).isGreaterThan(20);
        assertThat(first.world.story).isEqualTo(second.world.story);
    }

    /** The leader's checkpoint waits for a commit, which waits for the follower's copy. */
    @Test
    void shouldGiveACopyToTheFollowerThatTheMajorityNeeds() {
        assertThat(new ClusterSimulation(2_033).run()).isPositive();
    }

    /** A replica leads for a moment, between two reviews, and is then cut off from its successor. */
    @Test
    void shouldNotAnswerAloneRightAfterItsOwnTerm() {
        assertThat(new ClusterSimulation(761).run()).isPositive();
    }
}
