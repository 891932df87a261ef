package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.replication.LogPosition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of three disks does not respond. The leader is {@code s0}, whose election timeout is so long that it keeps its term meanwhile. */
@Tag("full")
class SlowDiskTest {
    private static final Duration NEVER = Duration.ofMinutes(5);
    private static final Duration SOON = Duration.ofSeconds(2);

    private final CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
    private final Map<String, Duration> timeouts = new HashMap<>();
    private TestGroup group;
    private TestMember leader;

    @TempDir
    Path directory;

    private void found(Duration timeoutOfFollowers) {
        timeouts.putAll(Map.of("s0", NEVER, "s1", timeoutOfFollowers, "s2", timeoutOfFollowers));
        group = new TestGroup(directory, 3, 3, timeouts);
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

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldCommitWithTheOtherTwoDisks(int slow) {
        found(NEVER);
        group.member(slow).disk.observe(diskAnswers::join);

        group.commit("second");
        group.commit("third");

        group.awaitBlocks(leader, "first", "second", "third");
    }

    @Test
    void shouldNotCommitWhatTheFollowersHoldOnlyInMemory() {
        found(NEVER);
        group.member(1).disk.observe(diskAnswers::join);
        group.member(2).disk.observe(diskAnswers::join);
        long before = leader.log.status().committed();
        long bytes = leader.log.status().stored().bytes();

        CompletableFuture<LogPosition> second = leader.propose("second");
        group.await(
                "the entry on all members",
                () -> group.members.stream()
                        .allMatch(member -> member.log.status().stored().last().index() > before));
        group.await("the leader's write", () -> leader.log.status().stored().bytes() > bytes);
        long since = System.nanoTime();
        group.await("later replies to heartbeats", () -> {
            long passed = System.nanoTime() - since;
            return leader.log.status().followers().stream().allMatch(follower -> follower.silentNanos() < passed);
        });

        assertThat(leader.log.status().followers()).hasSize(2);
        assertThat(second).isNotDone();
        diskAnswers.complete(null);
        group.await("the commit", second::isDone);
    }

    @Test
    void shouldHoldOnlySoMuchThatItsDiskLacks() {
        found(NEVER);
        leader.disk.observe(diskAnswers::join);
        String large = "x".repeat(3 << 20);
        long committed = group.commit(large).index();

        CompletableFuture<LogPosition> tooMuch = leader.propose(large + large);

        group.await("a part of it", () -> leader.log.status().committed() > committed);
        group.await(
                "all of it on the followers",
                () -> group.members.stream()
                        .allMatch(member ->
                                member == leader || member.log.status().stored().bytes() >= 9 << 20));
        assertThat(tooMuch).isNotDone();
        diskAnswers.complete(null);
        group.await("the commit", tooMuch::isDone);
    }

    @Test
    void shouldGetBackWhatItHasCommittedBeforeAPowerCut() {
        found(SOON);
        SimulatedDisk image = leader.disk.copy();
        leader.disk.observe(diskAnswers::join);
        group.commit("second");

        group.isolate(leader.name);
        leader.leaveInvariants();
        diskAnswers.complete(null);
        leader.disk = image;
        timeouts.remove(leader.name);
        group.reopen(leader);
        group.heal();

        group.commit("last");
        group.awaitEverywhere("first", "second", "last");
    }

    @Test
    void shouldGetBackWhatItHasCommittedBeforeItsDiskFailed() {
        found(SOON);
        SimulatedDisk disk = leader.disk;
        long room = disk.usedBytes();
        disk.observe(() -> {
            diskAnswers.join();
            disk.capacity(room);
        });
        String large = "x".repeat(200_000);
        group.commit("second");
        group.commit(large);

        diskAnswers.complete(null);
        group.await("the failure", () -> leader.hasLogged("Free some space"));
        disk.observe(() -> {});
        disk.capacity(1 << 30);

        group.commit("last");
        group.awaitEverywhere("first", "second", large, "last");
        assertThat(leader.lines).noneMatch(line -> line.contains("cannot trust") || line.contains("Please report"));
    }
}
