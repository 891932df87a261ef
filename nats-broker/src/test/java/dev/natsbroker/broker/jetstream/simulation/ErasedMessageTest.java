package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Search;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.blob.BlobOptions;
import dev.natsbroker.broker.jetstream.blob.BlobSizes;
import dev.natsbroker.broker.jetstream.engine.encryption.EncryptedDisks;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Within a minute, an erased message is in no file and no log of any running server. */
@Tag("full")
@Seeded
class ErasedMessageTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration MOMENT = Duration.ofSeconds(3);
    private static final int NEVER = Integer.MAX_VALUE;

    private static SharedGroup filled(long seed) {
        return filled(seed, BlobSizes.ofSeed(seed));
    }

    private static SharedGroup filled(long seed, BlobOptions blobs) {
        SharedGroup group = new SharedGroup(seed, 3, NEVER, world -> world.blobs = blobs);
        group.fill("s", 1, 10, 200);
        group.fill(group.neighbour, 1, 1, 0);
        group.world.runFor(MOMENT);
        return group;
    }

    private static void erase(SharedGroup group, int sequence) {
        group.client.insist("STREAM.MSG.DELETE.s", "{'seq':" + sequence + "}", any -> true);
    }

    private static List<String> placesOf(int number, ClusterSimulation cluster) {
        return cluster.world.servers.values().stream()
                .filter(SimulatedServer::isAlive)
                .flatMap(server -> cluster.placesOf("message-" + number + ';', server.name).stream()
                        .map(place -> server.name + ": " + place))
                .toList();
    }

    @Test
    void shouldLeaveTheLogsAloneWithoutErasure() {
        SharedGroup group = filled(Seeds.or(1));

        group.client.insist("STREAM.MSG.DELETE.s", "{'seq':5,'no_erase':true}", any -> true);
        group.world.runFor(MINUTE.multipliedBy(2));

        assertThat(placesOf(5, group.cluster)).hasSize(6);
    }

    @Test
    void shouldLeaveTheLogsAloneWhenAStreamIsDeleted() {
        SharedGroup group = filled(Seeds.or(1));

        group.client.insist("STREAM.DELETE." + group.neighbour, "", any -> true);
        group.world.runFor(MINUTE.multipliedBy(2));

        assertThat(placesOf(5, group.cluster)).hasSize(6);
    }

    @Test
    void shouldEraseInAStreamThatIsDeletedRightAfterwards() {
        SharedGroup group = filled(Seeds.or(1));

        erase(group, 5);
        group.client.insist("STREAM.DELETE.s", "", any -> true);
        group.world.runFor(MINUTE);

        assertThat(placesOf(5, group.cluster)).isEmpty();
    }

    @Test
    void shouldEraseManyInARow() {
        SharedGroup group = filled(Seeds.or(2));

        for (int sequence = 2; sequence <= 9; sequence++) {
            erase(group, sequence);
        }
        group.world.runFor(Duration.ofSeconds(15));

        for (int number = 2; number <= 9; number++) {
            assertThat(placesOf(number, group.cluster)).isEmpty();
        }
        assertThat(group.client.sequencesAt("S1", "s")).containsExactly(1L, 10L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEraseWithoutAFollowerWhichFollowsWhenItReturns(boolean isPurgedMeanwhile) {
        SharedGroup group = filled(Seeds.or(3));
        group.world.runFor(MINUTE);
        String away = group.followersOf("s").get(0);
        group.world.servers.get(away).kill();

        erase(group, 5);
        group.world.runFor(MINUTE);
        assertThat(placesOf(5, group.cluster)).isEmpty();
        if (isPurgedMeanwhile) { // the follower applies this before it learns of the erasure
            group.client.insist("STREAM.PURGE.s", "{'seq':7}", any -> true);
        }
        group.restart(away, true);
        group.world.servers.get(away).losesRepairs = true;
        group.world.runFor(MOMENT);
        group.world.servers.get(away).losesRepairs = false;
        group.world.runFor(MINUTE);

        assertThat(placesOf(5, group.cluster)).isEmpty();
        assertThat(group.client.sequencesAt(away, "s")).hasSize(isPurgedMeanwhile ? 4 : 9);
        assertThat(group.world.faults).isEmpty();
    }

    @Test
    void shouldLeaveNothingThatTheKeyOfAnEncryptedStoreWouldReveal() throws IOException {
        SharedGroup group = new SharedGroup(Seeds.or(9), 3, 1_000, true);
        group.fill("s", 1, 10, 200);
        group.world.runFor(MOMENT);
        SimulatedDisk disk = group.world.servers.get("S1").disk;
        Disk decrypted = EncryptedDisks.ofStore(disk, SimulatedServer.STORE.resolve("jetstream"), "key of S1");
        assertThat(Search.filesWith("message-5;", decrypted, disk.files(any -> true)))
                .isNotEmpty();

        erase(group, 5);
        group.world.runFor(MINUTE);

        assertThat(Search.filesWith("message-5;", decrypted, disk.files(any -> true)))
                .isEmpty();
    }

    @Test
    void shouldStillKnowTheIdOfAnErasedMessageUnderANewLeader() {
        SharedGroup group = filled(Seeds.or(8));
        erase(group, 10);

        group.lead("s", group.followersOf("s").get(0));

        assertThat(group.publish("s", "", "Nats-Msg-Id: 10").payload()).contains("\"duplicate\"");
        assertThat(group.publish("s", "", "Nats-Expected-Last-Msg-Id: 9").payload())
                .contains("10070");
        assertThat(group.publish("s", "", "Nats-Expected-Last-Msg-Id: 10").payload())
                .contains("\"seq\":11");
    }

    @Test
    void shouldKeepTheLogForAFollowerThatIsAwayForAMoment() {
        SharedGroup group = filled(Seeds.or(4));
        String leader = group.leaderOf("s");
        group.world.servers.get(group.followersOf("s").get(0)).kill();

        erase(group, 5);
        group.world.runFor(Duration.ofSeconds(20));

        assertThat(group.cluster.placesOf("message-5;", leader)).hasSize(1).noneMatch(place -> place.contains("/"));
    }

    @Sweep(6)
    void shouldFinishAfterALossOfPowerOnAllServers(long seed) {
        SharedGroup group = filled(seed);
        group.world.runFor(MINUTE);
        group.world
                .servers
                .values()
                .forEach(server -> server.disk.takeImageAfter(group.world.random.nextInt(40), true));

        group.client.order("STREAM.MSG.DELETE.s", "{'seq':5}");
        group.world.runFor(Duration.ofMillis(500));
        List.copyOf(group.world.servers.keySet()).forEach(server -> group.restart(server, true));
        group.world.runFor(MINUTE);

        assertThat(placesOf(5, group.cluster)).isEmpty();
        assertThat(group.client.sequencesAt("S1", "s")).hasSize(9);
    }

    /** No entry of its log repeats the erasure. */
    @Test
    void shouldFinishARepairWhoseCheckpointHasNotOverwrittenTheMessage() {
        SharedGroup group = filled(Seeds.or(8), BlobOptions.DEFAULT);
        group.world.runFor(MINUTE);
        String away = group.followersOf("s").get(0);
        group.world.servers.get(away).kill();
        group.fill("s", 11, 11, 200);
        erase(group, 5);
        group.world.runFor(MINUTE);
        group.restart(away, true);
        SimulatedServer returned = group.world.servers.get(away);
        returned.losesRepairs = true;
        group.world.runFor(MOMENT);

        returned.disk.failWrites(file -> file.endsWith("00000000000000000005.seg"));
        returned.losesRepairs = false;
        group.world.runFor(Duration.ofSeconds(15));
        assertThat(placesOf(5, group.cluster)).isNotEmpty();
        group.restart(away, true);
        group.world.runFor(MINUTE);

        assertThat(placesOf(5, group.cluster)).isEmpty();
        assertThat(group.client.sequencesAt(away, "s")).hasSize(10);
    }

    @Test
    void shouldServeAndEraseLaterWhileThereIsNoSpaceToRewriteABlobFile() {
        SharedGroup group = filled(Seeds.or(6), BlobSizes.ALL);
        group.world.returnsLeaders = false;
        group.world
                .servers
                .values()
                .forEach(server ->
                        server.disk.lackSpaceFor(file -> file.toString().endsWith(".blob.tmp")));
        String leader = group.leaderOf("s");

        erase(group, 5);
        group.world.runFor(MINUTE);
        assertThat(placesOf(5, group.cluster)).isNotEmpty();
        assertThat(group.leaderOf("s")).isEqualTo(leader);
        assertThat(group.world.story.toString())
                .contains("no space to rewrite their files")
                .doesNotContain("has failed");
        group.restart(group.followersOf("s").get(0), true);
        group.world.servers.values().forEach(server -> server.disk.lackSpaceFor(file -> false));
        group.world.runFor(MINUTE);

        assertThat(placesOf(5, group.cluster)).isEmpty();
        assertThat(group.client.sequencesAt(leader, "s")).hasSize(9);
    }

    @Test
    void shouldKeepALogThatAMajorityMayNeedAndSaySo() {
        SharedGroup group = filled(Seeds.or(9), BlobOptions.DEFAULT);
        String leader = group.leaderOf("s");
        List<String> followers = group.followersOf("s");
        followers.forEach(server -> group.world.servers.get(server).isLagging = true);
        erase(group, 5);
        followers.forEach(server -> group.world.servers.get(server).kill());

        group.world.runFor(MINUTE.multipliedBy(2));
        assertThat(group.cluster.placesOf("message-5;", leader)).hasSize(1);
        assertThat(group.world.story.toString()).containsOnlyOnce("may still have erased messages in its log");
        followers.forEach(server -> group.restart(server, true));
        group.world.runFor(MINUTE);

        assertThat(placesOf(5, group.cluster)).isEmpty();
    }

    @Test
    void shouldEraseInTheGroupThatAStepDownHasLeft() {
        SharedGroup group = filled(Seeds.or(5));
        String before = group.groupOf("s");
        group.lead("s", group.followersOf("s").get(0));
        assertThat(group.groupOf("s")).isNotEqualTo(before);

        erase(group, 5);
        group.world.runFor(MINUTE);

        assertThat(placesOf(5, group.cluster)).isEmpty();
        assertThat(group.client.sequencesAt("S1", group.neighbour)).containsExactly(1L);
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "3, 1", "3, 4"})
    void shouldEraseAfterAChangeOfReplicas(int before, int after) {
        MovingStream stream = new MovingStream(Seeds.or(6), 2, 200);
        stream.scaleTo(before);
        stream.world.runFor(Duration.ofSeconds(10));
        stream.publish(5);
        stream.scaleTo(after);
        stream.world.runFor(Duration.ofSeconds(10));
        assertThat(stream.servers()).hasSize(after);

        stream.erase(5);
        stream.world.runFor(MINUTE);

        assertThat(placesOf(5, stream.cluster)).isEmpty();
        stream.assertWholeOn(stream.servers());
    }

    /** A move that waits with a copy of all messages. */
    private static MovingStream beingCopied() {
        MovingStream stream = new MovingStream(Seeds.or(7), 8, 10);
        stream.scaleTo(1);
        stream.world.runFor(Duration.ofSeconds(10));
        stream.client.order("STREAM.UPDATE.s", "{'name':'s','num_replicas':3}");
        Collection<SimulatedServer> servers = stream.world.servers.values();
        assertThat(stream.world.runUntil(
                        MINUTE,
                        () -> servers.stream().anyMatch(server -> PowerCut.isIn(server, "move", "copying_deletions"))))
                .isTrue();
        servers.forEach(server -> server.losesCalls = true);
        return stream;
    }

    @Test
    void shouldEraseNothingInACopyIfTheStreamHasErasedNothingMeanwhile() {
        MovingStream stream = beingCopied();

        stream.client.insist("STREAM.MSG.DELETE.s", "{'seq':2,'no_erase':true}", any -> true);
        stream.world.servers.values().forEach(server -> server.losesCalls = false);
        stream.world.runFor(MINUTE);

        assertThat(stream.servers())
                .hasSize(3)
                .allMatch(
                        server -> !stream.cluster.placesOf("message-2;", server).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldEraseInACopyThatIsBeingMade(int sequence) {
        MovingStream stream = beingCopied();
        Collection<SimulatedServer> servers = stream.world.servers.values();

        stream.erase(sequence);
        assertThat(servers).anyMatch(server -> !server.operations().isEmpty());
        servers.forEach(server -> server.losesCalls = false);
        stream.world.runFor(MINUTE);

        assertThat(placesOf(sequence, stream.cluster)).isEmpty();
        assertThat(stream.servers()).hasSize(3);
    }
}
