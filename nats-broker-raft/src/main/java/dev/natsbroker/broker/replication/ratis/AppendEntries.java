package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.log.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;

/**
 * Raft's AppendEntries request; without entries, a heartbeat.
 *
 * @param call numbers the requests, so that stale replies are detected
 * @param oldestCheckpoint the index of the oldest checkpoint among the members
 * @param previous the entry before the first one
 * @param acknowledged what the follower has reported to this leader as durable
 * @param isVoter false while the follower catches up before it is admitted
 */
record AppendEntries(
        long term,
        long call,
        long committed,
        long oldestCheckpoint,
        LogPosition previous,
        LogPosition acknowledged,
        boolean isVoter,
        List<Entry> entries) {
    private static final int HEAD_BYTES = 8 * Long.BYTES + 1;
    private static final int ENTRY_HEAD_BYTES = Long.BYTES + 2 * Integer.BYTES;

    int length() {
        int length = HEAD_BYTES;
        for (Entry entry : entries) {
            length += ENTRY_HEAD_BYTES + entry.length();
        }
        return length;
    }

    /** Encodes the request without copying the entries' data. */
    List<ByteBuffer> toParts() {
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
        head.putLong(term).putLong(call).putLong(committed).putLong(oldestCheckpoint);
        head.putLong(previous.term()).putLong(previous.index());
        head.putLong(acknowledged.term()).putLong(acknowledged.index()).put((byte) (isVoter ? 1 : 0));
        List<ByteBuffer> parts = new ArrayList<>(1 + 2 * entries.size());
        parts.add(head.flip());
        for (Entry entry : entries) {
            ByteBuffer entryHead = ByteBuffer.allocate(ENTRY_HEAD_BYTES);
            parts.add(entryHead
                    .putLong(entry.term())
                    .putInt(entry.tag())
                    .putInt(entry.length())
                    .flip());
            parts.add(entry.data());
        }
        return parts;
    }

    static AppendEntries read(ByteBuffer bytes) {
        AppendEntries append = new AppendEntries(
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                readMark(bytes),
                readMark(bytes),
                bytes.get() != 0,
                new ArrayList<>());
        for (long index = append.previous.index() + 1; bytes.hasRemaining(); index++) {
            append.entries.add(new Entry(bytes.getLong(), index, bytes.getInt(), readData(bytes)));
        }
        for (Entry entry : append.entries) {
            if (entry.tag() == Entry.MEMBERS) {
                Protos.of(entry); // a malformed entry fails here, where only this message is lost
            }
        }
        return append;
    }

    private static LogPosition readMark(ByteBuffer bytes) {
        return new LogPosition(bytes.getLong(), bytes.getLong());
    }

    private static ByteBuffer readData(ByteBuffer bytes) {
        int length = Objects.checkIndex(bytes.getInt(), Entry.BYTES_MAX + 1);
        ByteBuffer data = bytes.slice(bytes.position(), length);
        bytes.position(bytes.position() + length);
        return data;
    }

    /** Always sets a previous entry: without one, Ratis would treat its entry 0 as verified. */
    AppendEntriesRequestProto toProto(RaftRpcRequestProto address) {
        var proto = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(address)
                .setLeaderTerm(term)
                .setLeaderCommit(committed)
                .setPreviousLog(Protos.of(previous))
                .setInitializing(!isVoter);
        entries.forEach(entry -> proto.addEntries(Protos.of(entry)));
        return proto.build();
    }
}
