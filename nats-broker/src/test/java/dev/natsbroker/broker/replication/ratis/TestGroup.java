package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.Consensus.Membership;
import dev.natsbroker.broker.replication.LogMark;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Replicas on simulated disks. Time is real, so an election may come at any moment: whatever needs a leader is tried until it works. */
final class TestGroup implements AutoCloseable {
    private static final Tuning TUNING = new Tuning(Duration.ofMillis(20), 16 << 10, 32 << 10);

    final MemoryNetwork network = new MemoryNetwork();
    final List<TestMember> members = new ArrayList<>();
    private final Map<String, String> founders = new HashMap<>();
    private final Path directory;

    /** Founds a group of the servers {@code s0}, {@code s1} and so on. */
    TestGroup(Path directory, int size) {
        this.directory = directory;
        IntStream.range(0, size).forEach(i -> founders.put("s" + i, "store" + i));
        IntStream.range(0, size).forEach(i -> add("s" + i, true));
    }

    TestMember add(String name, boolean isFounding) {
        TestMember member = new TestMember(name, members.size());
        members.add(member);
        open(member, isFounding);
        return member;
    }

    void reopen(TestMember member) {
        member.log.close();
        open(member, false);
    }

    private void open(TestMember member, boolean isFounding) {
        try {
            member.log = new RatisConsensus(member.name, network.endOf(member.name), member, TUNING, member.disk)
                    .open(
                            new Membership("group", placeOf(member), founders, isFounding, "s0", member.checkpoint),
                            member);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        member.log.eligible(true);
    }

    Path placeOf(TestMember member) {
        return directory.resolve("member" + members.indexOf(member));
    }

    TestMember member(int number) {
        return members.get(number);
    }

    TestMember leader() {
        AtomicReference<TestMember> leader = new AtomicReference<>();
        await("a leader", () -> {
            members.stream().filter(TestMember::leads).forEach(leader::set);
            return leader.get() != null;
        });
        return leader.get();
    }

    /** Commits {@code block}, more than once if a leader is deposed meanwhile. */
    LogMark commit(String block) {
        AtomicReference<LogMark> mark = new AtomicReference<>();
        await("a confirmation", () -> {
            CompletableFuture<LogMark> outcome = leader().propose(block);
            await("an outcome", outcome::isDone);
            mark.set(outcome.join());
            return mark.get() != null;
        });
        return mark.get();
    }

    void awaitEverywhere(String... blocks) {
        members.forEach(member -> awaitBlocks(member, blocks));
    }

    void awaitBlocks(TestMember member, String... blocks) {
        await(
                "the blocks on " + member.name,
                () -> member.blocks().stream().distinct().toList().equals(List.of(blocks)));
    }

    void await(String what, BooleanSupplier condition) {
        Await.until(() -> what + ":\n" + members, condition);
    }

    @Override
    public void close() {
        members.forEach(member -> member.log.close());
    }
}
