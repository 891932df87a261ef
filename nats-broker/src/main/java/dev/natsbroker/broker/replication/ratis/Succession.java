package dev.natsbroker.broker.replication.ratis;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.jspecify.annotations.Nullable;

/**
 * Hands leadership over. Proposals wait meanwhile, so that the successor can catch up, and go on if it does not take over; Ratis's own way would
 * refuse them, and is barred while a newcomer copies a checkpoint. Owned by the worker.
 */
final class Succession {
    private static final int TIMEOUT_TICKS = 20;
    private static final int ALIVE_TICKS = 10;

    private record Attempt(Feed successor, long term, CompletableFuture<Void> done) {}

    private record Proposal(long term, byte[] block) {}

    private final Engine engine;
    private final Queue<Proposal> held = new ArrayDeque<>();
    private @Nullable Attempt attempt;
    private int ticks;

    Succession(Engine engine) {
        this.engine = engine;
    }

    void propose(long term, byte[] block) {
        if (attempt == null) {
            engine.leadership.propose(term, block);
        } else {
            held.add(new Proposal(term, block));
        }
    }

    void handOver(String server, CompletableFuture<Void> done) {
        Feed successor = engine.leadership.voterOn(server).orElse(null);
        if (server.equals(engine.leader())) {
            done.complete(null);
        } else if (!engine.info().isLeader()) {
            refuse(done, server, "this server does not lead");
        } else if (attempt != null) {
            refuse(done, server, "another hand-over is under way");
        } else if (successor == null || successor.silentTicks() >= ALIVE_TICKS) {
            refuse(done, server, "that server is no voter, or does not answer");
        } else {
            attempt = new Attempt(successor, engine.info().getCurrentTerm(), done);
            ticks = 0;
            advance();
        }
    }

    /** Steps down at once, and saves the follower that is furthest the wait for its time-out. */
    void resign() {
        engine.leadership
                .voters()
                .max(Comparator.comparingLong(Feed::matched).thenComparingInt(feed -> -feed.silentTicks()))
                .ifPresent(this::askToTakeOver);
        engine.internals.stepDown();
    }

    void tick() {
        ticks++;
        advance();
    }

    void advance() {
        Attempt running = attempt;
        if (running == null) {
            return;
        }
        boolean isDecided =
                engine.info().getCurrentTerm() > running.term() && engine.info().getLeaderId() != null;
        long settled = Math.min(running.successor().matched(), engine.seat.events.committed());
        if (isDecided || ticks >= TIMEOUT_TICKS) {
            end(running);
        } else if (engine.info().isLeader()
                && settled == engine.store.outline().last().index()) {
            askToTakeOver(running.successor());
        }
    }

    private void askToTakeOver(Feed successor) {
        var request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(engine.wire.address(engine.wire.self(), successor.id()))
                .setLeaderLastEntry(Protos.of(engine.store.outline().last()));
        engine.wire.send(Packet.Kind.TAKE_OVER, successor.id(), request.build().toByteArray());
    }

    private void end(Attempt ended) {
        attempt = null;
        for (Proposal proposal = held.poll(); proposal != null; proposal = held.poll()) {
            engine.leadership.propose(proposal.term(), proposal.block());
        }
        if (ended.successor().id().equals(engine.info().getLeaderId())) {
            ended.done().complete(null);
        } else {
            refuse(ended.done(), Peers.serverOf(ended.successor().id()), "that server did not take over");
        }
    }

    private void refuse(CompletableFuture<Void> done, String server, String reason) {
        done.completeExceptionally(
                new IllegalStateException(engine.seat.line("was not handed over to '" + server + "': " + reason)));
    }
}
