package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Writes the owner's blocks to Ratis in order. Blocks that Ratis rejects during a leadership transfer are queued, and written if the transfer
 * fails. Owned by the worker.
 */
final class Proposals {

    private final RatisServer ratis;
    private final LogStore store;
    private final Events events;
    private final Queue<Proposal> waiting = new ArrayDeque<>();
    private long writes;

    Proposals(RatisServer ratis, LogStore store, Events events) {
        this.ratis = ratis;
        this.store = store;
        this.events = events;
    }

    void propose(long term, byte[] block) throws IOException {
        waiting.add(new Proposal(term, block));
        if (waiting.size() == 1) {
            writeWaiting();
        }
    }

    void writeWaiting() throws IOException {
        for (Proposal first = waiting.peek(); first != null; first = waiting.peek()) {
            if (first.isAppended() || !events.leads(first.term())) {
                waiting.remove();
            } else if (!writeNextPart(first)) {
                return;
            }
        }
    }

    /** Returns false if Ratis has rejected it. */
    private boolean writeNextPart(Proposal proposal) throws IOException {
        int before = proposal.appendedParts();
        Blocks.Part part = proposal.nextPart();
        Write write = new Write(UnsafeByteOperations.unsafeWrap(part.data()), () -> admit(proposal));
        CompletableFuture<RaftClientReply> reply;
        try {
            reply = ratis.write(Protos.callId(++writes, part.tag()), write);
        } catch (ServerNotReadyException hasShutDown) {
            return false;
        }
        if (proposal.appendedParts() == before && !reply.isDone()) {
            throw new IllegalStateException("Ratis has neither appended a block nor rejected it");
        }
        return proposal.appendedParts() != before;
    }

    /** Called while the worker waits, under the lock with which Ratis changes its role. */
    private boolean admit(Proposal proposal) {
        if (!events.leads(proposal.term())
                || !proposal.admitAt(store.logIndex().last().index() + 1)) {
            return false;
        }
        if (proposal.isAppended()) {
            events.proposed(proposal.lastMark());
        }
        return true;
    }

    /**
     * A part of a block, as the message of a write.
     *
     * @param admission evaluated just before Ratis appends the part; returns whether it may
     */
    record Write(ByteString data, BooleanSupplier admission) implements Message {

        @Override
        public ByteString getContent() {
            return data;
        }
    }
}
