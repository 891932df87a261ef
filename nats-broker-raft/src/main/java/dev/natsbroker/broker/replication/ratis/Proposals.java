package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogMark;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Writes the owner's blocks to Ratis, in their order. What Ratis rejects while it transfers the leadership waits, and is written if the
 * transfer fails. Owned by the worker.
 */
final class Proposals {

    private final RatisServer ratis;
    private final LogStore store;
    private final Events events;
    private final Followers followers;
    private final Queue<Proposal> waiting = new ArrayDeque<>();
    private long writes;

    Proposals(RatisServer ratis, LogStore store, Events events, Followers followers) {
        this.ratis = ratis;
        this.store = store;
        this.events = events;
        this.followers = followers;
    }

    void propose(long term, byte[] block) throws IOException {
        waiting.add(new Proposal(term, Blocks.split(block)));
        if (waiting.size() == 1) {
            writeWaiting();
        }
    }

    void writeWaiting() throws IOException {
        for (Proposal first = waiting.peek(); first != null; first = waiting.peek()) {
            if (first.isAppended() || !events.leads(first.term)) {
                waiting.remove();
            } else if (!writeNextPart(first)) {
                return;
            }
        }
    }

    /** Returns false if Ratis has rejected it. */
    private boolean writeNextPart(Proposal proposal) throws IOException {
        int before = proposal.appended;
        Blocks.Part part = proposal.parts.get(before);
        CompletableFuture<RaftClientReply> reply;
        try {
            reply = ratis.write(
                    Protos.callId(++writes, part.tag()),
                    new Write(proposal, UnsafeByteOperations.unsafeWrap(part.data())));
        } catch (ServerNotReadyException hasShutDown) {
            return false;
        }
        if (proposal.appended > before) {
            followers.appended(proposal.lastIndex, part.data().remaining());
        } else if (!reply.isDone()) {
            throw new IllegalStateException("Ratis has neither appended a block nor rejected it");
        }
        return proposal.appended != before;
    }

    /** The next part of a block, as the message of a write. */
    record Write(Proposal proposal, ByteString data) implements Message {

        @Override
        public ByteString getContent() {
            return data;
        }
    }

    /** A block, and how much of it the log has. */
    final class Proposal {

        private final long term;
        private final List<Blocks.Part> parts;
        private int appended;
        private long lastIndex;

        private Proposal(long term, List<Blocks.Part> parts) {
            this.term = term;
            this.parts = parts;
        }

        private boolean isAppended() {
            return appended == parts.size();
        }

        /** Called under the lock with which Ratis changes its role; returns whether the next part may be appended. */
        boolean admit() {
            long index = store.outline().last().index() + 1;
            if (!events.leads(term)) {
                return false;
            }
            if (appended > 0 && index != lastIndex + 1) {
                appended = 0; // a configuration has come in between, so readers skip the earlier parts
                return false;
            }
            lastIndex = index;
            appended++;
            if (isAppended()) {
                events.proposed(new LogMark(term, index));
            }
            return true;
        }
    }
}
