package dev.natsbroker.broker.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/** A server of a {@link GroupOfLogs}: the owner of a replica, which notes its events. */
public class LogOwner implements ReplicatedLog.Listener {

    private record Term(long number, Queue<CompletableFuture<LogPosition>> unconfirmed) {}

    public final String name;
    public LogPosition checkpoint = LogPosition.START;
    public volatile ReplicatedLog log;
    public volatile long neededCheckpoint = -1;
    private volatile Term led;
    private volatile InvariantListener checked;

    public LogOwner(String name) {
        this.name = name;
    }

    /** Opens its replica, which is eligible and held to the invariants. */
    public void open(RaftInvariants invariants, Function<ReplicatedLog.Listener, ReplicatedLog> opening) {
        led = null;
        checked = new InvariantListener(name, invariants, checkpoint, this);
        log = opening.apply(checked);
        checked.opened(log);
        log.eligible(true);
    }

    /** Exempts the replica from the invariants until it is opened again: its power is cut, or it has lost its log. */
    public void leaveInvariants() {
        checked.ignore();
    }

    public long term() {
        return log.status().term();
    }

    public boolean leads() {
        return led != null;
    }

    public boolean hasCommitted(long index) {
        return log.read(new LogPosition(0, index - 1), 1)
                .handle((piece, failure) -> failure == null && piece.end().index() >= index)
                .join();
    }

    public boolean votes() {
        return log.status().voters().contains(name);
    }

    /** Completes with the block's mark, or with null if this server does not lead until then. */
    public CompletableFuture<LogPosition> propose(String block) {
        CompletableFuture<LogPosition> outcome = new CompletableFuture<>();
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
    public List<String> blocks() {
        List<String> all = new ArrayList<>();
        CommittedBlocks piece = log.read(checkpoint, 10_000).join();
        while (!piece.blocks().isEmpty()) {
            piece.blocks().forEach(block -> all.add(UTF_8.decode(block).toString()));
            piece = log.read(piece.end(), 10_000).join();
        }
        return all;
    }

    public void checkpoint(LogPosition mark) {
        checkpoint = mark;
        log.checkpointed(mark);
    }

    @Override
    public void committed(long index) {}

    @Override
    public void leading(long term, long index) {
        led = new Term(term, new ConcurrentLinkedQueue<>());
    }

    @Override
    public void confirmed(LogPosition mark) {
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
    public String toString() {
        return name + ": " + log.status();
    }
}
