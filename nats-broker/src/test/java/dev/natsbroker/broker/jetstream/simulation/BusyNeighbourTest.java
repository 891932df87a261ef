package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stream that is flooded, or has much to repair, gets its share of a group and no more. */
@Tag("full")
@Seeded
class BusyNeighbourTest {
    private static final int FLOOD = 64;
    private static final String LARGE = "x".repeat(64 << 10);

    private final SharedGroup group = new SharedGroup(Seeds.or(1), 3, 1 << 20);
    private final World world = group.world;
    private final List<SimulatedClient.Heard> answers = new ArrayList<>();

    @AfterEach
    void expectNoFaults() {
        assertThat(world.faults).isEmpty();
    }

    private void flood() {
        group.fill("s", 1, 1, 0);
        group.fill(group.neighbour, 1, 1, 0);
        for (int i = 0; i < FLOOD; i++) {
            group.client.ask("s", List.of(), LARGE, answers::add);
        }
    }

    private void awaitAnswers() {
        world.runUntil(Duration.ofMinutes(1), () -> answers.size() == FLOOD);
        assertThat(answers).hasSize(FLOOD);
    }

    private List<Long> acknowledged() {
        return answers.stream()
                .filter(answer -> !answer.hasStatus(503) && !answer.json().has("error"))
                .map(answer -> answer.json().path("seq").asLong())
                .toList();
    }

    @Test
    void shouldAcknowledgeTheNeighbourBeforeMostOfAnEarlierFlood() {
        flood();

        group.fill(group.neighbour, 2, 2, 0);

        assertThat(answers).hasSizeLessThan(FLOOD / 2);
        awaitAnswers();
        assertThat(acknowledged())
                .isEqualTo(LongStream.rangeClosed(2, FLOOD + 1).boxed().toList());
    }

    @Test
    void shouldCommitInLargeBlocksOnceTheNeighbourHasFallenSilent() {
        group.fill(group.neighbour, 1, 1, 0);
        group.fill("s", 1, 1, 0);
        world.runFor(Duration.ofSeconds(11));
        group.fill("s", 2, 2, 0);
        Map<Long, Integer> acksByTime = new HashMap<>();

        for (int i = 0; i < FLOOD; i++) {
            group.client.ask("s", List.of(), LARGE, ack -> acksByTime.merge(world.nanoTime(), 1, Integer::sum));
        }
        world.runFor(Duration.ofSeconds(5));

        assertThat(acksByTime.values()).anyMatch(acks -> acks >= FLOOD / 2);
    }

    @Test
    void shouldAnswerTheBacklogWhenTheLeaderIsDeposed() {
        flood();
        world.runUntil(Duration.ofSeconds(10), () -> !answers.isEmpty());

        group.cluster.endTerms();

        awaitAnswers();
        assertThat(acknowledged()).isNotEmpty().hasSizeLessThan(FLOOD);
        assertThat(group.client.sequencesAt(group.leaderOf("s"), "s")).containsAll(acknowledged());
    }

    @Test
    void shouldStoreWhatItAcknowledgesAndNothingElseWhileItStepsDown() {
        String last = group.followersOf("s").get(0);
        flood();

        group.lead("s", last);

        awaitAnswers();
        assertThat(group.info("s").at("/state/messages").asInt())
                .isEqualTo(1 + acknowledged().size());
    }

    @Test
    void shouldHandOverTheBacklogOfAStreamThatStepsDown() {
        String successor = group.followersOf("s").get(0);
        world.commitDelay = Duration.ofMillis(200);
        flood();
        for (int i = 0; i < FLOOD; i++) {
            group.client.ask(group.neighbour, List.of(), LARGE, ack -> {});
        }

        group.orderStepDown("s", successor);

        awaitAnswers();
        assertThat(group.leaderOf("s")).isEqualTo(successor);
        assertThat(acknowledged())
                .isEqualTo(LongStream.rangeClosed(2, FLOOD + 1).boxed().toList());
    }

    @Test
    void shouldRepairAndServeASmallStreamBeforeALargeOne() {
        String away = group.followersOf("s").get(0);
        world.servers.get(away).kill();
        group.fill("s", 1, 160, LARGE.length());
        group.fill(group.neighbour, 1, 3, 0);
        world.runFor(Duration.ofSeconds(70)); // the log is cut

        group.restart(away, false);
        SimulatedServer returned = world.servers.get(away);
        world.runUntil(Duration.ofMinutes(1), () -> returned.receivedCallBytes > 7 << 20); // within its first turn
        returned.losesRepairs = true;

        assertThat(group.client.sequencesAt(away, group.neighbour)).hasSize(3);
        assertThat(returned.figures().streamProblems())
                .containsKey(new StreamKey("A", "s"))
                .doesNotContainKey(new StreamKey("A", group.neighbour));
        group.lead(group.neighbour, away);
    }
}
