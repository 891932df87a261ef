package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ServerBudget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One real group, and 31 others that only hold parts of the budgets. Its files have 16 KiB, and its tail has 32 KiB. */
@Tag("full")
class LogBudgetsTest {

    private static final int OTHERS = 31;
    private static final int TAIL_BYTES = 32 << 10;
    private static final long MUCH = 1 << 30;
    private static final String BLOCK = "x".repeat(4 << 10);
    private static final Duration NEVER = Duration.ofSeconds(30);

    private final CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
    private final Map<String, Duration> electionTimeouts = new HashMap<>(Map.of("s0", NEVER, "s1", NEVER, "s2", NEVER));
    private TestGroup group;
    private TestMember leader;

    @TempDir
    Path directory;

    @BeforeEach
    void found() {
        group = new TestGroup(directory, 3, 3, electionTimeouts);
        leader = group.member(0);
        group.await("the term of s0", () -> {
            group.leader().log.transferLeadership(leader.name, "a test asks");
            return leader.leads();
        });
        group.commit("first");
        group.awaitEverywhere("first");
    }

    @AfterEach
    void close() {
        diskAnswers.complete(null);
        group.close();
    }

    private static void crowd(ServerBudget budget, long bytesOfEach) {
        Stream.generate(budget::newPart).limit(OTHERS).forEach(part -> part.hold(bytesOfEach));
    }

    /** What the group holds, as a further group sees it. */
    private static long heldIn(ServerBudget crowdedByBytes) {
        long allowance = 1L << 40;
        return ServerBudget.USUAL_GROUPS * allowance - crowdedByBytes.newPart().room(allowance) - OTHERS;
    }

    private LogPosition write(int blocks) {
        for (int i = 1; i < blocks; i++) {
            group.commit(BLOCK);
        }
        return group.commit(BLOCK);
    }

    /** Returns when the compaction for it has ended: an erasure runs on the same thread. */
    private void checkpoint(LogPosition mark) {
        group.await("the write", () -> leader.log.status().stored().bytes() >= BLOCK.length() * (mark.index() - 3));
        leader.checkpoint(mark);
        leader.log.erase(Long.MAX_VALUE).exceptionally(refused -> null).join();
    }

    private long storedBytes() {
        return leader.log.status().stored().bytes();
    }

    private List<Path> spares() {
        return leader.disk.files(file -> file.toString().endsWith(".spare"));
    }

    @Test
    void shouldKeepTheTailAmongIdleGroups() {
        crowd(leader.budgets.files, 100);
        group.isolate("s2");

        checkpoint(write(30));

        assertThat(storedBytes()).isGreaterThanOrEqualTo(TAIL_BYTES);
    }

    @Test
    void shouldShortenTheTailAmongBusyGroups() {
        crowd(leader.budgets.files, MUCH);
        group.isolate("s2");

        checkpoint(write(30));

        assertThat(storedBytes()).isLessThan(TAIL_BYTES);
        assertThat(spares()).isEmpty();
    }

    @Test
    void shouldKeepWhatNoCheckpointHoldsAmongBusyGroups() {
        crowd(leader.budgets.files, MUCH);
        LogPosition early = write(10);
        write(20);

        checkpoint(early);

        assertThat(leader.blocks()).hasSize(20);
    }

    @Test
    void shouldShortenTheTailOfAnIdleLogWhenOthersBecomeBusy() {
        group.isolate("s2");
        checkpoint(write(30));
        assertThat(spares()).isNotEmpty();

        crowd(leader.budgets.files, MUCH);

        group.await("a shorter tail", () -> storedBytes() < TAIL_BYTES);
    }

    @Test
    void shouldKeepTheLogAfterARestartUntilItsOwnerReleasesIt() {
        group.isolate("s2");
        LogPosition mark = write(30);
        TestMember keeping = group.member(1);
        keeping.checkpoint = mark;
        crowd(keeping.budgets.files, MUCH);

        // The restarts need an election, and a split vote needs further rounds.
        electionTimeouts.replaceAll((server, never) -> Duration.ofSeconds(1));
        group.reopen(keeping);

        // The leader starts later, so its first review follows that of the other member.
        group.reopen(leader);
        checkpoint(mark);
        crowd(leader.budgets.files, MUCH);
        group.await("the leader's review", () -> storedBytes() < TAIL_BYTES);
        assertThat(keeping.log.status().stored().bytes()).isGreaterThanOrEqualTo(30L * BLOCK.length());
    }

    @Test
    void shouldDeleteUnusedSparesAmongManyGroups() {
        checkpoint(write(16));
        assertThat(spares()).isNotEmpty();

        crowd(leader.budgets.files, 1);

        group.await("no spares", () -> spares().isEmpty());
    }

    @Test
    void shouldCommitLessAheadOfItsDiskAmongBusyGroups() {
        crowd(leader.budgets.recent, MUCH);
        leader.disk.observe(diskAnswers::join);
        long before = leader.log.status().committed();

        CompletableFuture<LogPosition> large = leader.propose("x".repeat(7 << 20));

        group.await(
                "all of it on the followers",
                () -> leader.log.status().committed() > before
                        && Stream.of(1, 2)
                                .allMatch(i ->
                                        group.member(i).log.status().stored().bytes() >= 7 << 20));
        awaitRepliesOfFollowers();
        assertThat(leader.log.status().committed() - before)
                .as("entries of 1 MiB")
                .isLessThanOrEqualTo(2);
        diskAnswers.complete(null);
        group.await("the commit", large::isDone);
    }

    @Test
    void shouldSendLessToASlowFollowerAmongBusyGroups() {
        crowd(leader.budgets.windowTo("s2"), MUCH);
        TestMember slow = group.member(2);
        slow.disk.observe(diskAnswers::join);
        long before = slow.log.status().stored().last().index();
        String block = "x".repeat(128 << 10);

        for (int i = 0; i < 12; i++) {
            group.commit(block);
        }

        awaitRepliesOfFollowers();
        assertThat(slow.log.status().stored().last().index() - before).isBetween(1L, 4L);
        diskAnswers.complete(null);
        group.awaitBlocks(slow, "first", block);
    }

    private void awaitRepliesOfFollowers() {
        long since = System.nanoTime();
        group.await("later replies to heartbeats", () -> {
            long passed = System.nanoTime() - since;
            return leader.log.status().followers().stream().allMatch(follower -> follower.silentNanos() < passed);
        });
    }

    @Test
    void shouldHoldNothingOnceItIsClosed() {
        List<ServerBudget> budgets =
                List.of(leader.budgets.files, leader.budgets.recent, leader.budgets.windowTo("s2"));
        budgets.forEach(budget -> crowd(budget, 1));
        group.member(2).disk.observe(diskAnswers::join);
        group.await("parts of all budgets", () -> {
            write(1);
            return budgets.stream().allMatch(budget -> heldIn(budget) > 0);
        });

        leader.log.close();

        group.await("empty budgets", () -> budgets.stream().allMatch(budget -> heldIn(budget) == 0));
    }
}
