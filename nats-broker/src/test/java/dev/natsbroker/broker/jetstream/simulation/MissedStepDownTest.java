package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import dev.natsbroker.broker.runtime.Sweep;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A replica that has missed a step-down starts from the copy that it has, and fetches the rest. */
@Tag("full")
@Seeded
class MissedStepDownTest {

    private static final int MESSAGES = 60;
    private static final int PAYLOAD_BYTES = 4_000;
    private static final Duration CHECKPOINT_TIME = Duration.ofSeconds(70);

    /** The server that misses the step-down, in a cluster whose stream has its messages in a checkpoint. */
    private static final class Absence {

        final SharedGroup group;
        final World world;
        final String away;

        Absence(long seed, int checkpointBytes, boolean isEncrypted) {
            this.group = new SharedGroup(seed, 3, checkpointBytes, isEncrypted);
            this.world = group.world;
            group.fill("s", 1, MESSAGES, PAYLOAD_BYTES);
            world.runFor(CHECKPOINT_TIME);
            this.away = group.followersOf("s").get(0);
            world.servers.get(away).kill();
            world.runFor(Duration.ofSeconds(5));
        }

        Absence(SharedGroup group, String killed) {
            this.group = group;
            this.world = group.world;
            this.away = killed;
            world.runFor(Duration.ofSeconds(5));
        }

        void stepDown() {
            String before = group.groupOf("s");
            for (int attempt = 0; group.groupOf("s").equals(before); attempt++) {
                assertThat(attempt).as("step-downs").isLessThan(5);
                group.lead(
                        "s",
                        group.followersOf("s").stream()
                                .filter(server -> !server.equals(away))
                                .findAny()
                                .orElseThrow());
            }
        }

        /** Restarts the server, and returns the sequences that it then has. */
        List<Long> end() {
            group.restart(away, true);
            return group.client.sequencesAt(away, "s");
        }

        void assertFetchedLittle() {
            assertThat(world.servers.get(away).receivedCallBytes).isLessThan(MESSAGES * PAYLOAD_BYTES / 4);
        }

        void assertNothingLeft() {
            world.runFor(Duration.ofSeconds(20));
            assertThat(group.cluster.filesOfStreams()).noneMatch(file -> file.matches(".*(waiting|former|\\.tmp/).*"));
            assertThat(world.faults).isEmpty();
        }
    }

    /** With small checkpoints the replica skips the logs; with large ones it replays them. */
    @ParameterizedTest
    @CsvSource({"1, 4000, false", "2, 4000, true", "3, 100000000, false", "4, 100000000, true"})
    void shouldFetchOnlyWhatItMissed(long seed, int checkpointBytes, boolean isEncrypted) {
        Absence absence = new Absence(Seeds.or(seed), checkpointBytes, isEncrypted);
        SharedGroup group = absence.group;
        group.fill("s", MESSAGES + 1, MESSAGES + 2, PAYLOAD_BYTES);
        group.client.insist("STREAM.PURGE.s", "{'seq':4}", any -> true);
        group.client.insist("STREAM.MSG.DELETE.s", "{'seq':10}", any -> true);
        group.client.insist(
                "CONSUMER.CREATE.s.c",
                "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit'}}",
                any -> true);
        group.publish(group.publish("$JS.API.CONSUMER.MSG.NEXT.s.c", "").reply(), "+ACK");
        absence.stepDown();
        group.fill("s", MESSAGES + 3, MESSAGES + 4, PAYLOAD_BYTES);
        group.fill(group.neighbour, 1, 3, PAYLOAD_BYTES);
        absence.world.runFor(CHECKPOINT_TIME);

        assertThat(absence.end()).hasSize(MESSAGES).startsWith(4L).doesNotContain(10L);

        absence.assertFetchedLittle();
        absence.assertNothingLeft();
        assertThat(new Damage(absence.world, absence.world.servers.get(absence.away).disk)
                        .toMessages(number -> number == 10))
                .as("copies of the erased message")
                .isZero();
        group.lead("s", absence.away);
        assertThat(group.publish("s", "", "Nats-Msg-Id: 1")
                        .json()
                        .path("duplicate")
                        .asBoolean())
                .isTrue();
        assertThat(group.client
                        .insist("CONSUMER.INFO.s.c", "", any -> true)
                        .at("/ack_floor/stream_seq")
                        .asInt())
                .isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {4_000, 100_000_000})
    void shouldFetchLittleAfterSeveralStepDowns(int checkpointBytes) {
        Absence absence = new Absence(Seeds.or(5), checkpointBytes, false);
        for (int i = 1; i <= 3; i++) {
            absence.stepDown();
            absence.group.fill("s", MESSAGES + i, MESSAGES + i, PAYLOAD_BYTES);
        }

        assertThat(absence.end()).hasSize(MESSAGES + 3);

        absence.assertFetchedLittle();
        absence.assertNothingLeft();
    }

    @Test
    void shouldFetchLittleIfTheOldGroupHasEnded() {
        Absence absence = new Absence(Seeds.or(7), 4_000, false);
        String old = absence.group.groupOf("s");
        absence.stepDown();
        absence.group
                .client
                .insist("STREAM.NAMES", "", any -> true)
                .path("streams")
                .valueStream()
                .map(JsonNode::asString)
                .filter(stream -> absence.group.groupOf(stream).equals(old))
                .forEach(stream -> absence.group.client.insist("STREAM.DELETE." + stream, "", any -> true));
        absence.world.runFor(Duration.ofMinutes(6));

        assertThat(absence.end()).hasSize(MESSAGES);

        absence.assertFetchedLittle();
        absence.assertNothingLeft();
    }

    @Test
    void shouldNotStartFromAnEarlierStreamOfTheSameName() {
        Absence absence = new Absence(Seeds.or(9), 4_000, false);
        SharedGroup group = absence.group;
        absence.stepDown();
        group.client.insist("STREAM.DELETE.s", "", any -> true);
        group.create("s");
        group.fill("s", 1, MESSAGES + 1, 0);
        absence.stepDown();

        assertThat(absence.end()).hasSize(MESSAGES + 1);

        assertThat(absence.world.servers.get(absence.away).figures().streamProblems())
                .isEmpty();
        group.lead("s", absence.away);
        assertThat(group.info("s").at("/state/bytes").asInt()).isLessThan(MESSAGES * PAYLOAD_BYTES / 4);
        absence.assertNothingLeft();
    }

    @Test
    void shouldNotKeepWhatItHadNotCommittedAsALeader() {
        SharedGroup group = new SharedGroup(Seeds.or(11), 3, 4_000);
        World world = group.world;
        group.fill("s", 1, MESSAGES, PAYLOAD_BYTES);
        world.runFor(Duration.ofSeconds(2));
        SimulatedServer deposed = world.servers.get(group.leaderOf("s"));
        String name = group.groupOf("s");
        group.publish(group.neighbour, ""); // an idle leader would confirm its term before it stores anything
        group.cluster.logOf(name.substring(name.lastIndexOf('-') + 1)).endTerm(Duration.ofSeconds(2));
        group.client.publishAt(deposed, "s", "message-1000;" + ".".repeat(PAYLOAD_BYTES));
        world.runFor(Duration.ofMillis(100));
        assertThat(new Damage(world, deposed.disk.copy()).toMessages(number -> number == 1000))
                .isOne();
        deposed.kill();

        Absence absence = new Absence(group, deposed.name);
        group.fill("s", MESSAGES + 1, MESSAGES + 2, 0);
        absence.stepDown();

        assertThat(absence.end()).hasSize(MESSAGES + 2);

        absence.assertFetchedLittle();
        absence.assertNothingLeft();
        assertThat(new Damage(world, world.servers.get(deposed.name).disk).toMessages(number -> number == 1000))
                .isZero();
    }

    @Sweep(4)
    void shouldSurviveACrashWhileItStartsFromItsCopy(long seed) {
        Absence absence = new Absence(seed, seed % 2 == 0 ? 4_000 : Integer.MAX_VALUE, false);
        absence.stepDown();
        absence.group.fill("s", MESSAGES + 1, MESSAGES + 2, PAYLOAD_BYTES);
        absence.group.restart(absence.away, false);

        absence.world.servers.get(absence.away).disk.takeImageAfter(absence.world.random.nextInt(400), true);
        absence.world.runFor(Duration.ofSeconds(5));

        assertThat(absence.end()).hasSize(MESSAGES + 2);
        absence.assertNothingLeft();
    }
}
