package dev.natsbroker.broker.replication.ratis;

import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;

/**
 * A follower's reply to an {@link AppendEntries}.
 *
 * @param leaderTerm the term of the request
 * @param term the follower's term
 * @param fits whether the request matched its log
 * @param index if so, the index of its last durable entry (-1 for a heartbeat); otherwise the entry to try next
 * @param committed the index up to which the follower's log is committed and durable
 * @param checkpoint the index of its owner's checkpoint
 * @param leaseNanos for how long after this request the follower helps no other server to become the leader
 */
record AppendReply(
        long leaderTerm,
        long call,
        long term,
        boolean fits,
        long index,
        long committed,
        long checkpoint,
        long leaseNanos) {
    private static final int BYTES = 7 * Long.BYTES + 1;

    static AppendReply of(
            AppendEntries request, AppendEntriesReplyProto reply, long committed, long checkpoint, long leaseNanos) {
        boolean fits = reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS;
        long index = fits ? reply.getMatchIndex() : reply.getNextIndex();
        return new AppendReply(
                request.term(), request.call(), reply.getTerm(), fits, index, committed, checkpoint, leaseNanos);
    }

    /** The reply of a follower in the request's term that has its entries, up to {@code index}, on disk. */
    static AppendReply accepted(AppendEntries request, long index, long committed, long checkpoint, long leaseNanos) {
        return new AppendReply(
                request.term(), request.call(), request.term(), true, index, committed, checkpoint, leaseNanos);
    }

    byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.putLong(leaderTerm).putLong(call).putLong(term).put((byte) (fits ? 1 : 0));
        return bytes.putLong(index)
                .putLong(committed)
                .putLong(checkpoint)
                .putLong(leaseNanos)
                .array();
    }

    static AppendReply read(ByteBuffer bytes) {
        return new AppendReply(
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.get() != 0,
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong());
    }
}
