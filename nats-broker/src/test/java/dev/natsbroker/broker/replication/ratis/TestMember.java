package dev.natsbroker.broker.replication.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.replication.CommittedBlocks;
import dev.natsbroker.broker.replication.LogMark;
import dev.natsbroker.broker.replication.OperatorLog;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** A server of a {@link TestGroup}: the owner of a replica, which notes its events. */
final class TestMember implements ReplicatedLog.Listener, OperatorLog {
    private record Term(long number, Queue<CompletableFuture<LogMark>> unconfirmed) {}

    final String name;
    final List<String> lines = new CopyOnWriteArrayList<>();
    SimulatedDisk disk;
    LogMark checkpoint = LogMark.START;
    volatile ReplicatedLog log;
    volatile long neededCheckpoint = -1;
    private volatile Term led;

    TestMember(String name, long seed) {
        this.name = name;
        this.disk = new SimulatedDisk(seed);
    }

    boolean leads() {
        return led != null;
    }

    boolean hasCommitted(long index) {
        return log.read(new LogMark(0, index - 1), 1)
                .handle((piece, failure) -> failure == null && piece.end().index() >= index)
                .join();
    }

    boolean votes() {
        return log.status().voters().contains(name);
    }

    /** Completes with the block's mark, or with null if this server does not lead until then. */
    CompletableFuture<LogMark> propose(String block) {
        CompletableFuture<LogMark> outcome = new CompletableFuture<>();
        Term term = led;
        if (term != null) {
            term.unconfirmed().add(outcome);
            log.propose(term.number(), block.getBytes(UTF_8));
        }
        if (term == null || term != led) {
            outcome.complete(null);
        }
        return outcome;
    }

    /** All committed blocks after its checkpoint. */
    List<String> blocks() {
        List<String> all = new ArrayList<>();
        CommittedBlocks piece = log.read(checkpoint, 10_000).join();
        while (!piece.blocks().isEmpty()) {
            piece.blocks().forEach(block -> all.add(UTF_8.decode(block).toString()));
            piece = log.read(piece.end(), 10_000).join();
        }
        return all;
    }

    void checkpoint(LogMark mark) {
        checkpoint = mark;
        log.checkpointed(mark);
    }

    boolean hasLogged(String text) {
        return lines.stream().anyMatch(line -> line.contains(text));
    }

    @Override
    public void committed(long index) {}

    @Override
    public void leading(long term, long index) {
        led = new Term(term, new ConcurrentLinkedQueue<>());
    }

    @Override
    public void confirmed(LogMark mark) {
        led.unconfirmed().remove().complete(mark);
    }

    @Override
    public void deposed() {
        Term ended = led;
        led = null;
        ended.unconfirmed().forEach(outcome -> outcome.complete(null));
    }

    @Override
    public void needsCheckpoint(long index) {
        neededCheckpoint = index;
    }

    @Override
    public void write(Level level, String text) {
        lines.add(text);
    }

    @Override
    public String toString() {
        return name + ": " + log.status() + " " + lines + "\n";
    }
}
