package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.log.Entry;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Takes the usual request of a busy leader straight into a follower's log: blocks of the present term that continue the log. Ratis has
 * nothing to decide about those, and converting them takes longer than storing them. It still gets a request in each tick, so it knows that
 * the leader lives. Owned by the worker.
 */
final class DirectAppends {
    private final Engine engine;
    private long ratisTurnNanos = System.nanoTime();

    DirectAppends(Engine engine) {
        this.engine = engine;
    }

    /** Whether {@code request} makes this replica write no vote, drop no entry and end no election. */
    boolean onlyAdds(Append request) {
        return request.term() == engine.info().getCurrentTerm()
                && engine.info().isFollower()
                && request.previous().equals(engine.store.outline().last());
    }

    /** Appends the entries and answers when they are durable; returns false if Ratis has to do that. */
    boolean tryAppend(RaftPeerId leader, Append request) {
        if (System.nanoTime() - ratisTurnNanos < 0
                && request.isVoter()
                && hasOnlyNewBlocks(request)
                && append(leader, request)) {
            answerWhenDurable(leader, request);
            return true;
        }
        ratisTurnNanos = System.nanoTime() + engine.tuning().nanos(1);
        return false;
    }

    /** Under the lock of Ratis, so that this replica cannot become a candidate meanwhile. */
    private boolean append(RaftPeerId leader, Append request) {
        AtomicBoolean isAppended = new AtomicBoolean();
        engine.internals.locked(() -> {
            if (onlyAdds(request) && leader.equals(engine.info().getLeaderId()) && areMembersCommitted()) {
                request.entries().forEach(engine.store::append);
                isAppended.set(true);
            }
        });
        return isAppended.get();
    }

    private static boolean hasOnlyNewBlocks(Append request) {
        for (Entry entry : request.entries()) {
            if (entry.tag() == Entry.MEMBERS || entry.term() != request.term()) {
                return false;
            }
        }
        return !request.entries().isEmpty();
    }

    /** Ratis has to learn of the commit of an entry that names members. */
    private boolean areMembersCommitted() {
        return engine.store.outline().members().higherKey(engine.seat.events.committed()) == null;
    }

    private void answerWhenDurable(RaftPeerId leader, Append request) {
        long committed = engine.seat.events.committed();
        long last = request.previous().index() + request.entries().size();
        engine.syncer.whenDurable(last).thenRun(() -> {
            Appended answer = new Appended(
                    request.term(),
                    request.call(),
                    request.term(),
                    true,
                    last,
                    committed,
                    engine.seat.checkpoint().index());
            engine.wire.send(Packet.Kind.APPENDED, leader, answer.toBytes());
            commitUpTo(last, request);
        });
        if (request.committed() <= request.previous().index()) {
            commitUpTo(last, request); // the owner applies the earlier blocks while the device takes these
        }
    }

    private void commitUpTo(long last, Append request) {
        engine.division.getRaftLog().updateCommitIndex(Math.min(request.committed(), last), request.term(), false);
    }
}
