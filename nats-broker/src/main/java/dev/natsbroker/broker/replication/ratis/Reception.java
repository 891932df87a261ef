package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogMark;
import dev.natsbroker.broker.replication.PeerNetwork;
import dev.natsbroker.broker.replication.log.Base;
import dev.natsbroker.broker.replication.log.DamagedLogException;
import dev.natsbroker.broker.replication.log.Outline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/** Reads the packets of other members on the network's thread, and deals with them on the worker. */
final class Reception implements PeerNetwork.Receiver {
    private final Engine engine;
    private final Seat seat;
    private final DirectAppends direct;
    private long neededCheckpoint = -1;

    Reception(Engine engine) {
        this.engine = engine;
        this.seat = engine.seat;
        this.direct = new DirectAppends(engine);
    }

    @Override
    public void receive(String server, byte[] message) {
        try {
            Packet packet = Packet.read(message);
            if (!Peers.serverOf(packet.from()).equals(server)) {
                throw new IllegalArgumentException("it names another sender");
            }
            if (packet.kind() == Packet.Kind.JOIN || accept(packet)) {
                dispatch(packet.kind(), packet.from(), packet.body());
            }
        } catch (DamagedLogException e) {
            engine.fail(e);
        } catch (IOException | RuntimeException e) {
            dropped(server, e);
        }
    }

    /** Shows a packet for this member to the witness. A ballot that comes too early is dropped: the candidate asks again. */
    private boolean accept(Packet packet) throws DamagedLogException {
        if (!packet.to().equals(engine.wire.self())) {
            return false;
        }
        engine.witness.received(packet.from(), packet.stamp());
        return !packet.kind().isBallot() || engine.witness.mayElect();
    }

    private void dropped(String server, Throwable e) {
        if (engine.isRunning()) {
            seat.warnRarely("dropped a message of server '" + server + "' (" + e
                    + "). Check that all servers run the same version");
        }
    }

    private void dispatch(Packet.Kind kind, RaftPeerId from, ByteBuffer body) throws IOException {
        switch (kind) {
            case APPEND -> pass(from, Append.read(body), direct::onlyAdds, this::append);
            case APPENDED ->
                pass(
                        from,
                        Appended.read(body),
                        answer -> answer.term() <= answer.leaderTerm(),
                        engine.leadership::answered);
            case VOTE -> pass(from, RequestVoteRequestProto.parseFrom(body), doubting(this::vote));
            // Not by way of the worker, which may be waiting for the end of the election.
            case VOTED -> engine.ballots.answered(RequestVoteReplyProto.parseFrom(body));
            case TAKE_OVER -> pass(from, StartLeaderElectionRequestProto.parseFrom(body), doubting(this::takeOver));
            case BASE -> pass(from, Base.read(body), this::goOnAfter);
            case JOIN -> {
                engine.witness.tell(from); // a member that has just started waits for that
                engine.execute(() -> engine.admissions.asked(from));
            }
            case GENERATION -> {}
        }
    }

    private interface Handler<T> {
        void handle(RaftPeerId from, T content) throws IOException;
    }

    private <T> void pass(RaftPeerId from, T content, Handler<T> handler) {
        engine.execute(() -> handler.handle(from, content));
    }

    private <T> void pass(RaftPeerId from, T content, Predicate<T> isQuick, Handler<T> handler) {
        engine.execute(() -> isQuick.test(content), () -> handler.handle(from, content));
    }

    /** For requests that Ratis checks: one that it rejects must not end the engine. A failure of the disk has done so already. */
    private <T> Handler<T> doubting(Handler<T> handler) {
        return (from, content) -> {
            try {
                handler.handle(from, content);
            } catch (IOException | RuntimeException e) {
                dropped(Peers.serverOf(from), e);
            }
        };
    }

    private void append(RaftPeerId leader, Append request) throws IOException {
        if (request.term() >= engine.info().getCurrentTerm()) {
            requireKept(request.acknowledged());
            engine.committedAtLeader = request.committed();
            engine.oldestCheckpoint = request.oldestCheckpoint();
            engine.elections.heardLeader();
        }
        if (!direct.tryAppend(leader, request)) {
            appendByRatis(leader, request);
        }
    }

    private void appendByRatis(RaftPeerId leader, Append request) {
        long committed = seat.events.committed(); // later it might be that of a later leader's log
        engine.internals
                .append(request.toProto(engine.wire.address(leader, engine.wire.self())))
                .whenComplete((reply, failure) -> {
                    if (failure == null) {
                        Appended answer = Appended.of(
                                request, reply, committed, seat.checkpoint().index());
                        engine.wire.send(Packet.Kind.APPENDED, leader, answer.toBytes());
                    } else if (failure instanceof IOException) {
                        dropped(Peers.serverOf(leader), failure);
                    }
                });
    }

    private void requireKept(LogMark acknowledged) throws DamagedLogException {
        Outline log = engine.store.outline();
        if (acknowledged.index() > log.base().index() && !log.contains(acknowledged)) {
            throw new DamagedLogException("the log in " + seat.membership.directory() + " lacks entry "
                    + acknowledged.index() + ", which this server has acknowledged, as an old copy of the disk would");
        }
    }

    private void vote(RaftPeerId candidate, RequestVoteRequestProto request) throws IOException {
        RequestVoteReplyProto reply = engine.server.requestVote(request);
        boolean isRepeatedTrial = request.getPreVote() && engine.info().getLeaderId() == null;
        if (reply.getServerReply().getSuccess() && !isRepeatedTrial) {
            engine.internals.forgetLeader();
            engine.elections.postpone();
        }
        engine.wire.send(Packet.Kind.VOTED, candidate, reply.toByteArray());
    }

    private void takeOver(RaftPeerId leader, StartLeaderElectionRequestProto request) throws IOException {
        if (engine.elections.mayLead() && leader.equals(engine.info().getLeaderId())) {
            engine.server.startLeaderElection(request);
        }
    }

    private void goOnAfter(RaftPeerId leader, Base base) {
        boolean isStale = base.index() <= seat.events.committed()
                || engine.store.outline().contains(base.mark());
        if (isStale || !leader.equals(engine.info().getLeaderId())) {
            return;
        }
        if (seat.checkpoint().index() >= base.index()) {
            engine.restartAfter(base);
        } else if (base.index() > neededCheckpoint) {
            neededCheckpoint = base.index();
            seat.events.needsCheckpoint(base.index());
        }
    }
}
