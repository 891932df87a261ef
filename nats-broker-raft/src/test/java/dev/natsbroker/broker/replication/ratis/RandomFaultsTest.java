package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.RaftInvariants;
import dev.natsbroker.broker.replication.log.Entry;
import dev.natsbroker.broker.runtime.Sweep;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The seed chooses the faults; the threads add their own chance. {@link RaftInvariants} are checked with each event. */
@Tag("full")
class RandomFaultsTest {
    private static final int ROUNDS = 12;
    private static final int LARGE_BLOCKS = 3;

    @TempDir
    Path directory;

    private final Map<String, CompletableFuture<LogPosition>> proposed = new LinkedHashMap<>();
    private Random random;
    private TestGroup group;

    @AfterEach
    void close() {
        group.close();
    }

    @Sweep(6)
    void shouldKeepEveryConfirmedBlockInOneOrder(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        group = new TestGroup(directory, seed % 2 == 0 ? 5 : 3);

        for (int round = 0; round < ROUNDS; round++) {
            proposeSome();
            causeFault();
            proposeSome();
            group.commit("round");
        }
        group.network.heal();
        long end = group.commit("round").index();
        group.await("the end", () -> group.members.stream().allMatch(member -> member.hasCommitted(end)));

        List<String> blocks = proposalsOf(group.member(0));
        proposed.values().removeIf(outcome -> outcome.join() == null);
        assertThat(blocks).as("seed " + seed).doesNotHaveDuplicates();
        assertThat(group.invariants.blockCount()).isGreaterThan(ROUNDS);
        blocks.forEach(proposed::remove);
        assertThat(proposed.keySet()).as("confirmed but lost with seed " + seed).isEmpty();
        for (TestMember member : group.members) {
            assertThat(proposalsOf(member)).as("seed " + seed).isEqualTo(blocks);
            assertThat(member.lines)
                    .as("seed " + seed)
                    .allMatch(line -> line.contains("has admitted") || line.contains("second server"));
        }
    }

    private static List<String> proposalsOf(TestMember member) {
        return member.blocks().stream()
                .filter(block -> !block.equals("round"))
                .map(String::strip)
                .toList();
    }

    private void proposeSome() {
        for (int i = 0; i < 10; i++) {
            for (TestMember member : group.members) {
                propose(member, random.nextInt(random.nextInt(500) == 0 ? 3 * Entry.BYTES_MAX : 2000));
            }
        }
    }

    private CompletableFuture<LogPosition> propose(TestMember member, int padding) {
        String name = "block " + proposed.size();
        CompletableFuture<LogPosition> outcome = member.propose(name + " ".repeat(padding));
        proposed.put(name, outcome);
        return outcome;
    }

    private void causeFault() {
        TestMember any = group.member(random.nextInt(group.members.size()));
        String leader = group.leader().name;
        switch (random.nextInt(11)) {
            case 0 -> group.network.isolate(leader);
            case 1 ->
                group.network.isolate(
                        leader, group.members.size() > 3 && !any.name.equals(leader) ? any.name : "nobody");
            case 2 -> group.network.lose((from, to) -> to.equals(leader));
            case 3 ->
                group.network.lose((from, to) -> ThreadLocalRandom.current().nextInt(5) == 0);
            case 4 -> group.leader().log.transferLeadership(any.name, "a test asks");
            case 5 -> cutPower(group.members);
            case 6 -> cutPower(List.of(group.leader()));
            case 7 -> replaceDisk(any);
            case 8 -> {
                TestMember resigning = group.leader();
                resigning.log.eligible(false);
                proposeSome();
                resigning.log.eligible(true);
            }
            case 9 -> group.network.lose((from, to) -> from.equals(leader) && to.equals(any.name));
            default -> group.network.heal();
        }
    }

    /** The replicas run on until they are closed, but nobody hears what they promise or confirm after their disks were copied. */
    private void cutPower(List<TestMember> members) {
        group.network.lose((from, to) -> true);
        members.forEach(TestMember::leaveInvariants);
        proposed.values().forEach(outcome -> outcome.complete(null));
        members.forEach(member -> member.disk = member.disk.image(true));
        members.forEach(member -> member.log.close());
        group.network.heal();
        members.forEach(group::reopen);
    }

    private void replaceDisk(TestMember member) {
        group.network.heal();
        group.wipe(member);
        // Blocks of several entries meet the entries that change the members.
        for (int i = 0; i < LARGE_BLOCKS && !member.votes(); i++) {
            CompletableFuture<LogPosition> outcome = propose(group.leader(), Entry.BYTES_MAX);
            group.await("an outcome", outcome::isDone);
        }
        group.await("the admission", member::votes);
        // Until both steps of the change are committed, the lost member still counts as a fault.
        group.commit("round");
        long index = group.commit("round").index();
        group.await("its end", () -> group.members.stream().allMatch(each -> each.hasCommitted(index)));
    }
}
