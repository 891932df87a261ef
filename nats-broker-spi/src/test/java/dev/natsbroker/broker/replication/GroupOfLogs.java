package dev.natsbroker.broker.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** The replicas of one log, named {@code s0}, {@code s1} and so on. An election may come at any moment: whatever needs a leader is tried until it works. */
public abstract class GroupOfLogs<M extends LogOwner> implements AutoCloseable {

    public final List<M> members = new ArrayList<>();
    public final RaftInvariants invariants = new RaftInvariants();

    /** Adds a server that is no founder. */
    public abstract M add(String name);

    /** Closes the member's replica and opens it again. */
    public abstract void reopen(M member);

    /** The same with an empty disk. */
    public abstract void wipe(M member);

    /** These servers reach each other and no others; without any, all reach each other. */
    public abstract void isolate(String... servers);

    public abstract void await(String what, BooleanSupplier condition);

    public void heal() {
        isolate();
    }

    public M member(int number) {
        return members.get(number);
    }

    public M leader() {
        AtomicReference<M> leader = new AtomicReference<>();
        await("a leader", () -> {
            members.stream().filter(LogOwner::leads).forEach(leader::set);
            return leader.get() != null;
        });
        return leader.get();
    }

    /** Commits {@code block}, more than once if a leader is deposed meanwhile. */
    public LogPosition commit(String block) {
        AtomicReference<LogPosition> mark = new AtomicReference<>();
        await("a confirmation", () -> {
            CompletableFuture<LogPosition> outcome = leader().propose(block);
            await("an outcome", outcome::isDone);
            mark.set(outcome.join());
            return mark.get() != null;
        });
        return mark.get();
    }

    public void awaitEverywhere(String... blocks) {
        members.forEach(member -> awaitBlocks(member, blocks));
    }

    public void awaitBlocks(M member, String... blocks) {
        await(
                "the blocks on " + member.name,
                () -> member.blocks().stream().distinct().toList().equals(List.of(blocks)));
    }

    @Override
    public void close() {
        members.forEach(member -> member.log.close());
        assertThat(invariants.violations()).isEmpty();
    }
}
