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
 */
record AppendReply(long leaderTerm, long call, long term, boolean fits, long index, long committed, long checkpoint) {
    private static final int BYTES = 6 * Long.BYTES + 1;

    static AppendReply of(AppendEntries request, AppendEntriesReplyProto reply, long committed, long checkpoint) {
        boolean fits = reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS;
        long index = fits ? reply.getMatchIndex() : reply.getNextIndex();
        return new AppendReply(request.term(), request.call(), reply.getTerm(), fits, index, committed, checkpoint);
    }

    byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.putLong(leaderTerm).putLong(call).putLong(term).put((byte) (fits ? 1 : 0));
        return bytes.putLong(index).putLong(committed).putLong(checkpoint).array();
    }

    static AppendReply read(ByteBuffer bytes) {
        return new AppendReply(
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.get() != 0,
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong());
    }
}
