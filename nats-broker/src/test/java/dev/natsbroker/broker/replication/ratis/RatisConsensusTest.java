package dev.natsbroker.broker.replication.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.replication.ForgottenException;
import dev.natsbroker.broker.replication.LogMark;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class RatisConsensusTest {
    @TempDir
    Path directory;

    private TestGroup group;

    @AfterEach
    void close() {
        group.close();
    }

    private void found(int size) {
        group = new TestGroup(directory, size);
        group.commit("first");
        group.awaitEverywhere("first");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void shouldKeepBlocksOfAnySizeOverARestart(int size) {
        found(size);
        String large = "0123456".repeat(200_000);
        group.commit(large);
        group.commit("");

        group.members.forEach(member -> member.log.close());
        group.members.forEach(group::reopen);
        group.commit("last");

        group.awaitEverywhere("first", large, "", "last");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldBringABusyLogToEverybodyWhicheverFollowerFallsSilent(int size) {
        found(size);
        List<String> blocks = new ArrayList<>(List.of("first"));

        for (TestMember silent : group.members.subList(1, size)) {
            group.network.isolate(silent.name);
            for (int i = 0; i < 20; i++) {
                String block = "block" + blocks.size();
                group.commit(block);
                blocks.add(block);
            }
        }
        group.network.heal();

        group.awaitEverywhere(blocks.toArray(String[]::new));
    }

    @Test
    void shouldIgnoreABlockOfAnotherTerm() {
        found(3);

        group.leader().log.propose(0, "stale".getBytes(UTF_8));
        group.commit("last");

        group.awaitEverywhere("first", "last");
    }

    @Test
    void shouldDeposeALeaderWithoutQuorumAndDropItsBlocks() {
        found(3);
        TestMember old = group.leader();

        group.network.isolate(old.name);
        assertThat(old.propose("lost").join()).isNull();
        group.commit("last");
        group.network.heal();

        group.awaitEverywhere("first", "last");
    }

    @Test
    void shouldDeposeABusyLeaderThatAMinorityAnswers() {
        found(5);
        TestMember old = group.leader();

        group.network.isolate(old.name, old.name.equals("s4") ? "s3" : "s4");

        group.await("its end", () -> old.propose("lost").isDone() && !old.leads());
    }

    @Test
    void shouldHandOver() {
        found(3);

        for (TestMember successor : List.of(group.member(1), group.member(2), group.member(0))) {
            group.await("the hand-over", () -> handsOverTo(successor) && group.leader() == successor);
            group.commit(successor.name);
        }

        group.awaitEverywhere("first", "s1", "s2", "s0");
    }

    private boolean handsOverTo(TestMember successor) {
        return group.leader()
                .log
                .handOver(successor.name)
                .handle((done, failure) -> failure == null)
                .join();
    }

    @Test
    void shouldBeLedOnlyByWhoIsEligible() {
        found(3);
        TestMember leader = group.leader();

        leader.log.eligible(false);
        group.await("a successor", () -> !leader.leads() && group.leader() != leader);
        CompletableFuture<Void> back = group.leader().log.handOver(leader.name);
        group.commit("last");

        group.await("the refusal", back::isCompletedExceptionally);
        group.awaitEverywhere("first", "last");
    }

    @Test
    void shouldGrowAndLetTheFounderGo() {
        found(1);
        group.add("s1", false);
        group.add("s2", false);
        TestMember stranger = group.add("stranger", false);

        group.members.forEach(member -> member.log.members(Set.of("s0", "s1", "s2"), Set.of()));
        awaitVoters("s0", "s1", "s2");
        group.members.forEach(member -> member.log.members(Set.of("s1", "s2"), Set.of("s0")));
        awaitVoters("s1", "s2");
        group.commit("last");

        group.awaitBlocks(group.member(2), "first", "last");
        assertThat(stranger.log.status().trouble()).contains("has not admitted this server");
    }

    private void awaitVoters(String... names) {
        group.await("the voters", () -> group.leader().log.status().voters().equals(Set.of(names)));
    }

    @Test
    void shouldKeepNoTailBeforeTheCheckpointsOfAllMembers() {
        found(3);
        group.commit("x".repeat(20_000)); // more than a file, less than the tail
        LogMark mark = group.commit("checkpoint");

        group.members.forEach(member -> member.checkpoint(mark));

        for (TestMember member : group.members) {
            group.await("forgetting", () -> forgetsAfter(member, mark));
        }
    }

    @Test
    void shouldKeepTheTailOfTheLogForAMemberThatIsAway() {
        found(3);
        TestMember away = group.member(2);
        away.log.close();
        String missed = "x".repeat(20_000);
        group.commit(missed);
        LogMark mark = group.commit("checkpoint");

        group.members.subList(0, 2).forEach(member -> member.checkpoint(mark));
        group.commit("last");
        group.reopen(away);

        group.awaitBlocks(away, "first", missed, "checkpoint", "last");
    }

    /** A damaged replica may have to continue from the checkpoint of any other one. */
    @Test
    void shouldKeepTheTailOfTheLogWhileAMemberHasAnOlderCheckpoint() {
        found(3);
        group.commit("x".repeat(20_000));
        LogMark mark = group.commit("checkpoint");

        for (int i = 0; i < 50; i++) {
            group.commit("more");
            assertThat(forgetsAfter(group.member(0), mark)).isFalse();
        }
    }

    private static boolean forgetsAfter(TestMember member, LogMark mark) {
        member.checkpoint(mark);
        return member.log
                .read(LogMark.START, 1)
                .handle((piece, failure) -> failure instanceof ForgottenException)
                .join();
    }

    @Test
    void shouldGoOnAfterACopiedCheckpoint() {
        found(3);
        TestMember late = group.member(2);
        late.log.close();
        IntStream.range(0, 10).forEach(i -> group.commit("x".repeat(500_000)));
        LogMark mark = group.commit("checkpoint");
        for (TestMember member : group.members.subList(0, 2)) {
            group.await("forgetting", () -> forgetsAfter(member, mark));
        }

        group.reopen(late);
        group.await("the demand", () -> late.neededCheckpoint > 0);
        group.await("news of how much it lacks", () -> late.log.status().committed() >= mark.index());
        late.checkpoint(mark);
        group.commit("last");

        group.awaitEverywhere("last");
        group.reopen(late);
        group.awaitEverywhere("last");
        assertThat(late.neededCheckpoint).isLessThanOrEqualTo(mark.index());
    }

    @Test
    void shouldNotCountAServerThatHasLostItsDiskUntilItIsAdmitted() {
        found(3);
        group.member(0).log.close();
        TestMember empty = group.member(2);
        empty.disk = new SimulatedDisk(0);

        group.reopen(empty);
        assertThat(group.member(1).propose("first").join()).isNull();
        assertThat(empty.votes()).isFalse();
        group.reopen(group.member(0));

        group.await("the admission", empty::votes);
        group.awaitEverywhere("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "synced", "generations", ".log"})
    void shouldJoinAgainAfterDamage(String file) {
        found(3);
        TestMember damaged = group.member(1);
        damaged.log.close();

        damaged.disk.flipBit(
                damaged.disk.files(path -> path.toString().endsWith(file)).get(0), 9, 1);
        group.reopen(damaged);

        assertThat(damaged.hasLogged("cannot trust its log")).isTrue();
        group.await("the admission", damaged::votes);
        group.awaitEverywhere("first");
    }

    @Test
    void shouldJoinAgainWithAnOldCopyOfItsDisk() {
        found(3);
        TestMember restored = group.member(2);
        SimulatedDisk copy = restored.disk.copy();

        // A copy of the present generation is noticed only by the leader that got the acknowledgement.
        group.await("the discovery", () -> {
            long index = group.commit("last").index();
            group.await("the block", () -> restored.hasCommitted(index));
            if (restored.hasLogged("old copy of the disk")) {
                return true;
            }
            restored.disk = copy.copy();
            group.reopen(restored);
            return false;
        });

        group.await("the admission", restored::votes);
        group.awaitEverywhere("first", "last");
    }

    @Test
    void shouldLeaveWhileItsDiskIsFull() {
        found(3);
        TestMember full = group.leader();
        String large = "x".repeat(200_000);

        full.disk.capacity(full.disk.usedBytes());
        group.commit(large);
        group.await("the trouble", () -> full.log.status().trouble() != null && !full.leads());
        full.disk.capacity(1 << 30);

        group.awaitEverywhere("first", large);
        assertThat(full.hasLogged("Free some space")).isTrue();
        assertThat(full.hasLogged("cannot trust")).isFalse();
    }

    @Test
    void shouldComeBackAfterAFailedSync() {
        found(1);

        group.member(0).disk.failForce(1);
        group.commit("last");

        group.await("the return", () -> group.member(0).hasLogged("has this server back"));
        group.awaitEverywhere("first", "last");
    }

    @Test
    void shouldRefuseASecondServerWithTheSameName() {
        found(1);

        TestMember twin = group.add("s0", false);

        group.await("the warning", () -> group.member(0).hasLogged("refuses a second server named 's0'"));
        assertThat(twin.votes()).isFalse();
    }

    @Test
    void shouldDropNonsenseWithOneLine() {
        found(1);

        for (Packet.Kind kind : Packet.Kind.values()) {
            byte[] empty = Packet.head(kind, Peers.idOf("s9", "any"), Peers.idOf("s0", "store0"), Stamp.NONE);
            group.network.endOf("s9").send("s0", "raft-group", empty);
        }
        for (int kind = 0; kind < 10; kind++) {
            group.network.endOf("s9").send("s0", "raft-group", new byte[] {(byte) kind, 1, 2});
        }
        group.commit("last");

        assertThat(group.member(0).lines).singleElement().asString().contains("dropped a message of server 's9'");
    }
}
