package dev.natsbroker.broker.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link ReplicatedLog} promises. The log of a server and that of the simulation both pass it. */
public abstract class ReplicatedLogContract<M extends LogOwner, G extends GroupOfLogs<M>> {

    protected G group;

    protected abstract G newGroup(int size);

    @AfterEach
    void close() {
        group.close();
    }

    protected void found(int size) {
        group = newGroup(size);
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

        for (M silent : group.members.subList(1, size)) {
            group.isolate(silent.name);
            for (int i = 0; i < 20; i++) {
                String block = "block" + blocks.size();
                group.commit(block);
                blocks.add(block);
            }
        }
        group.heal();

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
    void shouldDeposeALeaderWithoutQuorum() {
        found(3);
        M old = group.leader();

        group.isolate(old.name);
        assertThat(outcomeOf(old.propose("lost"))).isNull();
        long end = group.commit("last").index();
        group.heal();
        group.await("the end", () -> old.hasCommitted(end));
        assertThat(old.blocks()).startsWith("first").endsWith("last");
    }

    @Test
    void shouldDeposeABusyLeaderThatAMinorityAnswers() {
        found(5);
        M old = group.leader();

        group.isolate(old.name, old.name.equals("s4") ? "s3" : "s4");

        group.await("its end", () -> old.propose("lost").isDone() && !old.leads());
    }

    @Test
    void shouldHandOver() {
        found(3);

        for (M successor : List.of(group.member(1), group.member(2), group.member(0))) {
            group.await("the hand-over", () -> handsOverTo(successor) && group.leader() == successor);
            group.commit(successor.name);
        }

        group.awaitEverywhere("first", "s1", "s2", "s0");
    }

    private boolean handsOverTo(M successor) {
        return outcomeOf(group.leader()
                .log
                .transferLeadership(successor.name, "a test asks")
                .handle((done, failure) -> failure == null));
    }

    private <T> T outcomeOf(CompletableFuture<T> future) {
        group.await("an outcome", future::isDone);
        return future.join();
    }

    @Test
    void shouldBeLedOnlyByWhoIsEligible() {
        found(3);
        M leader = group.leader();

        leader.log.eligible(false);
        group.await("a successor", () -> !leader.leads() && group.leader() != leader);
        CompletableFuture<Void> back = group.leader().log.transferLeadership(leader.name, "a test asks");
        group.commit("last");

        group.await("the refusal", back::isCompletedExceptionally);
        group.awaitEverywhere("first", "last");
    }

    @Test
    void shouldGrowAndLetTheInitialMemberGo() {
        found(1);
        group.add("s1");
        group.add("s2");
        M stranger = group.add("stranger");

        group.members.forEach(member -> member.log.members(Set.of("s0", "s1", "s2"), Set.of()));
        awaitVoters("s0", "s1", "s2");
        group.members.forEach(member -> member.log.members(Set.of("s1", "s2"), Set.of("s0")));
        awaitVoters("s1", "s2");
        group.commit("last");

        group.awaitBlocks(group.member(2), "first", "last");
        assertThat(stranger.votes()).isFalse();
    }

    private void awaitVoters(String... names) {
        group.await("the voters", () -> group.leader().log.status().voters().equals(Set.of(names)));
    }

    protected static boolean forgetsAfter(LogOwner member, LogPosition mark) {
        member.checkpoint(mark);
        return member.log
                .read(LogPosition.START, 1)
                .handle((piece, failure) -> failure instanceof CompactedException)
                .join();
    }

    @Test
    void shouldGoOnAfterACopiedCheckpoint() {
        found(3);
        M late = group.member(2);
        late.log.close();
        IntStream.range(0, 10).forEach(i -> group.commit("x".repeat(500_000)));
        LogPosition mark = group.commit("checkpoint");
        for (M member : group.members.subList(0, 2)) {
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
    void shouldEraseEntriesThatAMemberLacksAndKeepTheLaterOnes() {
        found(3);
        M late = group.member(2);
        late.log.close();
        LogPosition mark = group.commit("erased");
        group.commit("kept");

        for (M member : group.members.subList(0, 2)) {
            group.await("the commit", () -> member.hasCommitted(mark.index()));
            member.checkpoint = mark;
            assertThat(member.log.erase(mark.index() + 1_000)).failsWithin(Await.LIMIT);
            member.log.erase(mark.index()).join();
            assertThat(member.log.status().stored().first()).isEqualTo(mark.index() + 1);
        }

        group.reopen(late);
        group.await("the demand", () -> late.neededCheckpoint > 0);
        late.checkpoint(mark);
        group.commit("last");
        group.reopen(group.member(0));
        group.awaitEverywhere("kept", "last");
    }

    @Test
    void shouldNotCountAServerThatHasLostItsDiskUntilItIsAdmitted() {
        found(3);
        group.member(0).log.close();
        M empty = group.member(2);
        group.wipe(empty);
        assertThat(outcomeOf(group.member(1).propose("first"))).isNull();
        assertThat(empty.votes()).isFalse();
        group.reopen(group.member(0));

        group.await("the admission", empty::votes);
        group.awaitEverywhere("first");
    }

    @Test
    void shouldConfirmBlocksInTheOrderOfTheirProposalsThroughHandOvers() {
        found(3);
        List<String> confirmed = new ArrayList<>();
        for (int round = 0; round < 6; round++) {
            M leader = group.leader();
            Map<String, CompletableFuture<LogPosition>> outcomes = new LinkedHashMap<>();
            for (int i = 0; i < 10; i++) {
                if (i == 5) {
                    leader.log.transferLeadership("s" + round % 3, "a test asks");
                }
                outcomes.put(round + "." + i, leader.propose(round + "." + i));
            }
            outcomes.keySet().stream()
                    .filter(block -> outcomeOf(outcomes.get(block)) != null)
                    .forEach(confirmed::add);
        }
        long end = group.commit("last").index();
        group.await("the end", () -> group.member(0).hasCommitted(end));

        List<String> blocks = group.member(0).blocks();
        assertThat(blocks).containsSubsequence(confirmed);
        for (int round = 0; round < 6; round++) {
            String start = round + ".";
            List<String> ofRound =
                    blocks.stream().filter(block -> block.startsWith(start)).toList();
            assertThat(ofRound)
                    .as("a prefix")
                    .isEqualTo(IntStream.range(0, ofRound.size())
                            .mapToObj(i -> start + i)
                            .toList());
        }
    }

    @Test
    void shouldElectNoOtherLeaderWithinALease() {
        found(3);
        group.await(
                "a lease",
                () -> group.commit("last") != null
                        && !group.leader().log.lease().isZero());
        M old = group.leader();
        long term = old.term();

        group.isolate(old.name);

        group.await(
                "a successor",
                () -> group.members.stream().anyMatch(other -> other != old && other.leads() && other.term() > term));
        assertThat(old.log.lease()).isZero();
    }
}
