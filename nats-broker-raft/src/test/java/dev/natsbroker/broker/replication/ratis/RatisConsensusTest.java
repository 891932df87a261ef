package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ReplicatedLogContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class RatisConsensusTest extends ReplicatedLogContract<TestMember, TestGroup> {

    @TempDir
    Path directory;

    @Override
    protected TestGroup newGroup(int size) {
        return new TestGroup(directory, size);
    }

    @Test
    void shouldDropTheBlocksThatALeaderHasSentToNobody() {
        found(3);
        TestMember old = group.leader();
        group.isolate(old.name);

        assertThat(old.propose("lost").join()).isNull();

        group.commit("last");
        group.heal();
        group.awaitEverywhere("first", "last");
    }

    @Test
    void shouldSayThatItIsNotAdmitted() {
        found(1);

        TestMember stranger = group.add("stranger");

        assertThat(stranger.log.status().problem()).contains("has not admitted this server");
    }

    @Test
    void shouldKeepNoTailBeforeTheCheckpointsOfAllMembers() {
        found(3);
        group.commit("x".repeat(20_000)); // more than a file, less than the tail
        LogPosition mark = group.commit("checkpoint");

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
        LogPosition mark = group.commit("checkpoint");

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
        LogPosition mark = group.commit("checkpoint");

        for (int i = 0; i < 50; i++) {
            group.commit("more");
            assertThat(forgetsAfter(group.member(0), mark)).isFalse();
        }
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
        group.await("the trouble", () -> full.log.status().problem() != null && !full.leads());
        full.disk.capacity(1 << 30);

        group.awaitEverywhere("first", large);
        assertThat(full.hasLogged("Free some space")).isTrue();
        assertThat(full.hasLogged("cannot trust")).isFalse();
    }

    /** Ratis would write its copy of the members to the real disk, on which a link to the full device makes that write fail. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldElectALeaderAndChangeMembersWithoutSpaceForTheFilesOfRatis() throws IOException {
        found(3);
        group.awaitEverywhere("first");
        for (TestMember member : group.members) {
            Files.createSymbolicLink(
                    group.placeOf(member).resolve("ratis/current/raft-meta.conf.tmp"), Path.of("/dev/full"));
        }

        group.isolate(group.leader().name);
        group.commit("second");
        group.heal();
        group.members.forEach(member -> member.log.members(Set.of("s0", "s1"), Set.of("s2")));
        group.await("the removal", () -> !group.member(0).log.status().voters().contains("s2"));
        group.commit("last");

        group.awaitBlocks(group.member(0), "first", "second", "last");
        assertThat(group.members).noneMatch(member -> member.hasLogged("continues without this server"));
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
    void shouldPassTheLeadershipOnWhileItsDiskHangs() {
        found(3);
        TestMember hanging = group.leader();
        CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
        hanging.disk.observe(diskAnswers::join);

        try {
            group.commit("last");
            group.await("a successor", () -> group.leader() != hanging);
        } finally {
            diskAnswers.complete(null);
        }

        group.awaitEverywhere("first", "last");
    }

    @Test
    void shouldElectALeaderWithAMemberThatHasMissedTheAdmissionOfTheOthers() {
        found(3);
        group.member(2).log.close();
        List<TestMember> newcomers = List.of(group.add("s3"), group.add("s4"));
        group.members.forEach(member -> member.log.members(Set.of("s0", "s1", "s2", "s3", "s4"), Set.of()));
        group.await("the admissions", () -> newcomers.stream().allMatch(TestMember::votes));
        long index = group.commit("missed").index();
        group.await("the block", () -> newcomers.stream().allMatch(member -> member.hasCommitted(index)));
        group.members.subList(0, 2).forEach(member -> member.log.close());

        group.reopen(group.member(2));

        group.commit("last");
        group.awaitBlocks(group.member(2), "first", "missed", "last");
    }

    @Test
    void shouldElectALeaderWhileAMemberThatHearsNobodyAsksForVotes() {
        found(3);
        TestMember deaf = group.leader();

        group.network.lose((from, to) -> to.equals(deaf.name));

        group.commit("last");
        assertThat(group.leader()).isNotSameAs(deaf);
    }

    @Test
    void shouldBeginNoAdmissionWithoutAMajority() {
        found(2);
        TestMember leader = group.leader();
        TestMember empty = group.member(1 - group.members.indexOf(leader));

        group.wipe(empty);

        group.await("the end of its term", () -> !leader.leads());
        assertThat(empty.log.status().stored().last()).isEqualTo(LogPosition.START);
    }

    @Test
    void shouldGoBackToPreVotesWhenAnElectionWithoutThemGetsNoReplies() {
        group = new TestGroup(directory, 3, 1, Map.of("s0", Duration.ofSeconds(1)));
        TestMember first = group.member(0);
        AtomicBoolean hasAskedForPreVote = new AtomicBoolean();
        group.network.overhear(first.name, message -> hasAskedForPreVote.compareAndSet(false, isPreVote(message)));

        group.network.lose((from, to) -> !to.equals(first.name));

        group.await("a pre-vote after the election that it has begun at once", hasAskedForPreVote::get);

        assertThat(first.leads()).isFalse();
    }

    @Test
    void shouldSpendNoTermOnAFirstElectionBeforeTheOthersRun() {
        Duration patient = Duration.ofSeconds(30);
        group = new TestGroup(directory, 3, 1, Map.of("s0", patient, "s1", patient, "s2", patient));
        TestMember first = group.member(0);
        AtomicInteger stamps = new AtomicInteger();
        group.network.overhear(first.name, message -> stamps.incrementAndGet());
        group.await("its next greeting", () -> stamps.get() > 2);
        assertThat(first.term()).isEqualTo(1);

        group.heal();

        assertThat(group.leader()).isSameAs(first);
        assertThat(first.term()).isEqualTo(2);
    }

    private static boolean isPreVote(byte[] message) {
        Packet packet = Packet.read(message);
        try {
            return packet.kind() == Packet.Kind.VOTE
                    && RequestVoteRequestProto.parseFrom(packet.body()).getPreVote();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldPassTheLeadershipOnWhenItsDiskHangsBeforeItsFirstCommit() {
        found(3);
        TestMember hanging = group.member((group.members.indexOf(group.leader()) + 1) % 3);
        CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
        AtomicBoolean hangs = new AtomicBoolean();
        hanging.disk.observe(() -> {
            if (hanging.name.equals(hanging.log.status().leader())) {
                hangs.set(true);
                diskAnswers.join();
            }
        });

        try {
            group.await("its election", () -> {
                group.members.stream()
                        .filter(TestMember::leads)
                        .forEach(leader -> leader.log.transferLeadership(hanging.name, "a test asks"));
                return hangs.get();
            });
            group.commit("last");
        } finally {
            diskAnswers.complete(null);
        }

        group.awaitEverywhere("first", "last");
    }

    @Test
    void shouldElectALeaderAfterACrashInTheRemovalOfOneOfTwo() {
        found(2);
        TestMember leader = group.leader();
        TestMember other = group.member(1 - group.members.indexOf(leader));
        SimulatedDisk disk = leader.disk;
        CompletableFuture<Void> crashed = new CompletableFuture<>();
        disk.observe(() -> {
            disk.image(true);
            crashed.join();
        });
        try {
            leader.log.members(Set.of(leader.name), Set.of(other.name));
            group.await("the end of its term", () -> !leader.leads());
            group.isolate(leader.name);
            leader.leaveInvariants();
        } finally {
            crashed.complete(null);
        }
        leader.log.close();

        leader.disk = disk.image(true);
        group.reopen(leader);
        group.heal();

        group.commit("last");
        group.awaitEverywhere("first", "last");
    }

    @Test
    void shouldElectALeaderWithAInitialMemberThatWasAwayFromTheStart() {
        group = new TestGroup(directory, 3, 2);
        group.commit("first");
        group.awaitBlocks(group.member(1), "first");
        group.member(0).log.close();

        group.heal();

        group.commit("last");
        group.awaitBlocks(group.member(2), "first", "last");
    }

    @Test
    void shouldOpenALogThatEndsInTheMiddleOfARemoval() {
        found(3);
        TestMember leader = group.leader();
        TestMember removed = group.member((group.members.indexOf(leader) + 1) % 3);
        TestMember other = group.member((group.members.indexOf(leader) + 2) % 3);
        // The leader keeps a majority of the old members, and gets none of the new ones.
        group.isolate(other.name);
        long before = leader.log.status().stored().last().index();
        AtomicBoolean isDurable = new AtomicBoolean();
        group.network.overhear(removed.name, message -> isDurable.compareAndSet(false, confirms(message, before + 1)));
        leader.log.members(Set.of(leader.name, other.name), Set.of(removed.name));
        group.await("the removal's first entry on disk", isDurable::get);
        removed.log.close();

        group.reopen(removed);

        assertThat(removed.log.status().stored().last().index()).isGreaterThan(before);
    }

    private static boolean confirms(byte[] message, long index) {
        Packet packet = Packet.read(message);
        if (packet.kind() != Packet.Kind.APPENDED) {
            return false;
        }
        AppendReply reply = AppendReply.read(packet.body());
        return reply.fits() && reply.index() >= index;
    }

    @Test
    void shouldAdmitAMemberAgainThatWasRemovedWhileItWasAway() {
        found(3);
        TestMember away = group.member(2);
        group.isolate(away.name);
        group.members.forEach(member -> member.log.members(Set.of("s0", "s1"), Set.of("s2")));
        group.await("the removal", () -> !group.member(0).log.status().voters().contains("s2"));
        group.commit("missed");
        AtomicBoolean isTold = new AtomicBoolean();
        group.network
                .endOf(away.name)
                .listen("raft-group", (from, message) -> isTold.compareAndSet(false, isShutdown(message)));
        group.heal();
        group.await("the end of its candidacy", isTold::get);

        group.members.forEach(member -> member.log.members(Set.of("s0", "s1", "s2"), Set.of()));

        group.awaitEverywhere("first", "missed");
        assertThat(away.lines).isEmpty();
    }

    private static boolean isShutdown(byte[] message) {
        Packet packet = Packet.read(message);
        try {
            return packet.kind() == Packet.Kind.VOTED
                    && RequestVoteReplyProto.parseFrom(packet.body()).getShouldShutdown();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldRejectASecondServerWithTheSameName() {
        found(1);

        TestMember twin = group.add("s0");

        group.await("the warning", () -> group.member(0).hasLogged("rejects a second server named 's0'"));
        assertThat(twin.votes()).isFalse();
    }

    @Test
    void shouldDropNonsenseWithOneLine() {
        found(1);

        for (Packet.Kind kind : Packet.Kind.values()) {
            byte[] empty = Packet.head(kind, Peers.idOf("s9", "any"), Peers.idOf("s0", "store0"), GenerationStamp.NONE);
            group.network.endOf("s9").send("s0", "raft-group", empty);
        }
        for (int kind = 0; kind < 10; kind++) {
            group.network.endOf("s9").send("s0", "raft-group", new byte[] {(byte) kind, 1, 2});
        }
        group.commit("last");

        assertThat(group.member(0).lines).singleElement().asString().contains("dropped a message of server 's9'");
    }
}
