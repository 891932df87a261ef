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

/** A candidate's requests for votes, for each of which a thread of Ratis waits. Thread-safe. */
final class Ballots {
    private static final int TIMEOUT_TICKS = 15;
    private static final int LOOKS_A_TICK = 10;

    private final Engine engine;
    private final Map<Long, BlockingQueue<RequestVoteReplyProto>> open = new ConcurrentHashMap<>();
    private final AtomicLong calls = new AtomicLong(ThreadLocalRandom.current().nextLong());
    private final AtomicLong refusals = new AtomicLong();

    Ballots(Engine engine) {
        this.engine = engine;
    }

    RequestVoteReplyProto ask(RequestVoteRequestProto request) throws IOException {
        long call =
                calls.incrementAndGet(); // Ratis counts from 0 in each process: a late answer could pass for a new one
        BlockingQueue<RequestVoteReplyProto> answer = new LinkedBlockingQueue<>();
        open.put(call, answer);
        try {
            return await(
                    request.toBuilder()
                            .setServerRequest(
                                    request.getServerRequest().toBuilder().setCallId(call))
                            .build(),
                    answer);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The election is decided");
        } finally {
            open.remove(call);
        }
    }

    /** Asks again and again, because the voter may just be opening. After a refusal, a dead server must not hold up the next round. */
    private RequestVoteReplyProto await(RequestVoteRequestProto request, BlockingQueue<RequestVoteReplyProto> answer)
            throws IOException, InterruptedException {
        RaftPeerId voter = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
        long refusedBefore = refusals.get();
        int looks = TIMEOUT_TICKS * LOOKS_A_TICK;
        for (int look = 0; look < looks && engine.isRunning() && engine.info().isCandidate(); look++) {
            if (look % LOOKS_A_TICK == 0 || Integer.bitCount(look) == 1) {
                engine.wire.send(Packet.Kind.VOTE, voter, request.toByteArray());
            }
            RequestVoteReplyProto reply = answer.poll(engine.tuning().nanos(1) / LOOKS_A_TICK, TimeUnit.NANOSECONDS);
            if (reply != null) {
                return reply;
            }
            looks = refusals.get() == refusedBefore ? looks : Math.min(looks, look + 2 * LOOKS_A_TICK);
        }
        throw new IOException("No vote from " + voter);
    }

    /**
     * Ratis would not count a voter whose log is empty, in case it has lost it, and would shut down a candidate that is no member any more.
     * Here the first is another member, and the second asks to be admitted.
     */
    void answered(RequestVoteReplyProto reply) {
        Queue<RequestVoteReplyProto> answer = open.remove(reply.getServerReply().getCallId());
        if (answer != null) {
            refusals.addAndGet(reply.getServerReply().getSuccess() ? 0 : 1);
            answer.add(reply.toBuilder().clearLastEntry().clearShouldShutdown().build());
        }
    }
}
