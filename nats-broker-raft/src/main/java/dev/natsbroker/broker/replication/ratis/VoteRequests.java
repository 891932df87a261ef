package dev.natsbroker.broker.replication.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/** Sends a candidate's vote requests, each of which blocks a Ratis thread, and returns the replies unchanged. Thread-safe. */
final class VoteRequests {

    /** Ratis waits for the end of an election before it follows a leader, so that end has to be noticed soon. */
    private static final int POLLS_A_TICK = 10;

    /**
     * Shorter than any election round. Ratis repeats a round that has timed out, and for a transfer it does so without a pre-vote: a
     * partitioned candidate would raise its term again and again, and depose the leader on its return. After a failed round, it becomes a
     * follower.
     */
    private static final int VOTE_TENTHS = RatisSettings.FIRST_ELECTION_TENTHS - 1;

    private final GroupContext group;
    private final RatisServer ratis;
    private final PacketSender wire;
    private final ElectionGate gate;
    private final Map<Long, BlockingQueue<RequestVoteReplyProto>> open = new ConcurrentHashMap<>();

    /** Ratis counts from 0 in each process, so that a late reply could be mistaken for a new one. */
    private final AtomicLong calls = new AtomicLong(ThreadLocalRandom.current().nextLong());

    private volatile boolean wasToldToShutDown;

    VoteRequests(GroupContext group, RatisServer ratis, PacketSender wire, ElectionGate gate) {
        this.group = group;
        this.ratis = ratis;
        this.wire = wire;
        this.gate = gate;
    }

    /** Waits until the voter replies or the round ends. */
    RequestVoteReplyProto ask(RequestVoteRequestProto request) throws IOException {
        long call = calls.incrementAndGet();
        BlockingQueue<RequestVoteReplyProto> reply = new LinkedBlockingQueue<>();
        open.put(call, reply);
        try {
            var numbered = request.getServerRequest().toBuilder().setCallId(call);
            return await(request.toBuilder().setServerRequest(numbered).build(), reply);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The election is over");
        } finally {
            open.remove(call);
        }
    }

    /** Retries with backoff, because the voter may just be starting. */
    private RequestVoteReplyProto await(RequestVoteRequestProto request, BlockingQueue<RequestVoteReplyProto> replies)
            throws IOException, InterruptedException {
        RaftPeerId voter = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
        int polls = 0;
        long deadline = System.nanoTime() + group.timeoutNanos(VOTE_TENTHS);
        while (isCandidate() && (request.getPreVote() || System.nanoTime() - deadline < 0)) {
            boolean mayAsk = gate.mayAskForVotes();
            if (mayAsk && (polls % POLLS_A_TICK == 0 || Integer.bitCount(polls) == 1)) {
                wire.send(Packet.Kind.VOTE, voter, request.toByteArray());
            }
            polls = mayAsk ? polls + 1 : 0;
            RequestVoteReplyProto reply = replies.poll(group.nanos(1) / POLLS_A_TICK, TimeUnit.NANOSECONDS);
            if (reply != null) {
                return reply;
            }
        }
        throw new IOException("No vote from " + voter);
    }

    private boolean isCandidate() {
        return ratis.info().isAlive() && ratis.info().isCandidate() && !gate.isSuspended();
    }

    /** Whether a leader has replied that this replica is not a member, which makes Ratis shut down. */
    boolean wasToldToShutDown() {
        return wasToldToShutDown;
    }

    void replied(RequestVoteReplyProto reply) {
        Queue<RequestVoteReplyProto> waiting =
                open.remove(reply.getServerReply().getCallId());
        if (waiting != null) {
            if (reply.getShouldShutdown()) {
                wasToldToShutDown = true;
                group.isRemoved = true;
            }
            waiting.add(reply);
        }
    }
}
