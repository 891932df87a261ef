package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.log.DamagedLogException;
import dev.natsbroker.broker.replication.log.Entry;
import dev.natsbroker.broker.replication.log.LogBase;
import dev.natsbroker.broker.replication.log.LogIndex;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftPeerId;

/** Passes a leader's entries to Ratis, and its replies back. Owned by the worker. */
final class AppendHandler {

    private final GroupContext group;
    private final RatisServer ratis;
    private final LogStore store;
    private final Syncer syncer;
    private final PacketSender wire;
    private final GroupProgress progress;
    private final Consumer<LogBase> restart;
    private long neededCheckpoint = -1;

    /** @param restart restarts the replica with a log that continues after the base */
    AppendHandler(
            GroupContext group,
            RatisServer ratis,
            LogStore store,
            Syncer syncer,
            PacketSender wire,
            GroupProgress progress,
            Consumer<LogBase> restart) {
        this.group = group;
        this.ratis = ratis;
        this.store = store;
        this.syncer = syncer;
        this.wire = wire;
        this.progress = progress;
        this.restart = restart;
    }

    /** Whether Ratis can handle {@code request} without persisting a vote, truncating the log or ending an election, all of which block. */
    boolean isQuick(AppendEntries request) {
        // A record's own equals is slow until it is optimized, and this runs once for each commit.
        LogPosition last = store.logIndex().last();
        return request.term() == ratis.info().getCurrentTerm()
                && request.term() == store.vote().term()
                && ratis.info().isFollower()
                && request.previous().index() == last.index()
                && request.previous().term() == last.term();
    }

    /** @return fails if Ratis rejects the request without a reply */
    CompletableFuture<Void> append(RaftPeerId leader, AppendEntries request) throws IOException {
        if (request.term() >= ratis.info().getCurrentTerm()) {
            requireKept(request.acknowledged());
            progress.heard(request);
            group.isRemoved = false;
        }
        // Read now: later it might refer to a newer leader's log.
        long committed = Math.min(group.events.committed(), store.durable());
        boolean continuesLog = isQuick(request);
        CompletableFuture<AppendEntriesReplyProto> reply =
                ratis.appendEntries(request.toProto(wire.address(leader, wire.self())));
        if (continuesLog && hasEntriesOf(request)) {
            long last = request.previous().index() + request.entries().size();
            // Ratis has accepted the entries, and would say the same on another thread once they are durable.
            return syncer.whenDurable(last)
                    .thenRun(() -> send(
                            leader, AppendReply.accepted(request, last, committed, checkpoint(), group.leaseNanos())));
        }
        return reply.thenAccept(
                answer -> send(leader, AppendReply.of(request, answer, committed, checkpoint(), group.leaseNanos())));
    }

    private boolean hasEntriesOf(AppendEntries request) {
        List<Entry> entries = request.entries();
        return !entries.isEmpty()
                && store.logIndex().contains(entries.get(entries.size() - 1).mark());
    }

    private long checkpoint() {
        return group.checkpoint().index();
    }

    private void send(RaftPeerId leader, AppendReply reply) {
        wire.send(Packet.Kind.APPENDED, leader, reply.toBytes());
    }

    private void requireKept(LogPosition acknowledged) throws DamagedLogException {
        LogIndex log = store.logIndex();
        if (acknowledged.index() > log.base().index() && !log.contains(acknowledged)) {
            throw new DamagedLogException("the log in " + group.membership.directory() + " lacks entry "
                    + acknowledged.index() + ", which this server has acknowledged, as an old copy of the disk would");
        }
    }

    /** Handles a leader that has compacted its log up to {@code base}. The owner's checkpoints replace Raft's snapshots. */
    void continueAfter(RaftPeerId leader, LogBase base) {
        boolean isStale = base.index() <= group.events.committedIn(store)
                || store.logIndex().contains(base.mark());
        if (isStale || !leader.equals(ratis.info().getLeaderId())) {
            return;
        }
        if (checkpoint() >= base.index()) {
            restart.accept(base);
        } else if (base.index() > neededCheckpoint) {
            neededCheckpoint = base.index();
            group.events.needsCheckpoint(base.index());
        }
    }
}
