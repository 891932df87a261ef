package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** While a quorum can write at all, blocks are committed. A slow sync takes five election timeouts, as 5 s do in production. */
@Tag("full")
class ProgressTest {
    private static final Duration SYNC = Duration.ofSeconds(1);
    /** An election and the first commit take four, and a split vote two more. The rest is for a busy machine. */
    private static final int SYNCS_MAX = 30;

    /** Split votes and a busy machine cost some. */
    private static final int ELECTIONS_MAX = 8;

    private TestGroup group;
    private TestMember first;

    @TempDir
    Path directory;

    private void found(int size) {
        group = new TestGroup(directory, size);
        group.commit("first");
        group.awaitEverywhere("first");
        first = group.leader();
    }

    @AfterEach
    void close() {
        group.members.forEach(member -> member.faults.syncTime = Duration.ZERO);
        group.close();
    }

    private List<TestMember> others() {
        return group.members.stream().filter(member -> member != first).toList();
    }

    private static void slowDown(List<TestMember> members) {
        members.forEach(member -> member.faults.syncTime = SYNC);
    }

    private void assertProgress(String block) {
        long start = System.nanoTime();
        group.commit(block);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(SYNC.multipliedBy(SYNCS_MAX));
    }

    @Test
    void shouldNotResignIfAllDisksAreSlow() {
        found(3);
        slowDown(group.members);

        List.of("a", "b", "c").forEach(this::assertProgress);

        assertThat(first.leaderChanges).noneMatch(line -> line.contains("its disk"));
    }

    @ParameterizedTest(name = "{0} members, {1} slow")
    @CsvSource({"3, 2", "3, 1", "5, 4", "5, 2"})
    void shouldElectALeaderThatNeedsSlowVotes(int size, int slow) {
        found(size);
        slowDown(others().subList(0, slow));
        long term = first.term();

        first.log.close();

        assertProgress("second");
        assertThat(group.leader().term() - term).as("elections").isLessThanOrEqualTo(ELECTIONS_MAX);
        others().forEach(member -> group.awaitBlocks(member, "first", "second"));
    }

    @Test
    void shouldHandOverIfAllDisksAreSlow() {
        found(3);
        slowDown(group.members);

        first.log.eligible(false);
        group.await("the end of its term", () -> !first.leads());

        assertProgress("second");
    }

    @Test
    void shouldReplaceALeaderWhoseDiskAloneIsSlow() {
        found(3);
        slowDown(List.of(first));

        group.await("a successor", () -> {
            assertProgress("second");
            return !first.leads();
        });
    }

    @Test
    void shouldGoOnWithoutAReadOnlyDiskAndTakeItBack() {
        found(3);
        first.faults.isReadOnly = true;

        assertProgress("second");
        group.await("its problem", () -> first.log.status().problem() != null);
        assertProgress("third");

        first.faults.isReadOnly = false;
        group.awaitEverywhere("first", "second", "third");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReplaceALeaderWhoseLinksLoseOneDirection(boolean outbound) {
        found(3);

        group.network.lose((from, to) -> first.name.equals(outbound ? from : to));

        assertProgress("second");
    }

    @Test
    void shouldElectALeaderWithSlowDisksOverLinksThatFlap() {
        found(3);
        slowDown(others());
        AtomicInteger packets = new AtomicInteger();
        group.network.lose((from, to) -> packets.incrementAndGet() % 23 < 5);

        first.log.close();

        assertProgress("second");
    }

    @Test
    void shouldGoOnWhileTheLeaderIsPausedAndAfterItsLatePackets() {
        found(3);
        Queue<Runnable> held = new ConcurrentLinkedQueue<>();
        group.network.sendWith(first.name, held::add);

        assertProgress("second");
        group.network.sendWith(first.name, Runnable::run);
        held.forEach(Runnable::run);

        assertProgress("third");
        group.awaitEverywhere("first", "second", "third");
    }
}
