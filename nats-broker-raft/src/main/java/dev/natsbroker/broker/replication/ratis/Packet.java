package dev.natsbroker.broker.replication.ratis;

import java.nio.ByteBuffer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A message between two members.
 *
 * @param to the addressee: another incarnation on the same server must not respond in its place
 * @param body what follows the header
 */
record Packet(Kind kind, RaftPeerId from, RaftPeerId to, GenerationStamp stamp, ByteBuffer body) {

    /** The order is a part of the protocol. */
    enum Kind {
        /** An {@link AppendEntries}. */
        APPEND,
        /** An {@link AppendReply}. */
        APPENDED,
        /** Ratis's RequestVote request. */
        VOTE,
        /** The reply to a vote request. */
        VOTED,
        /** Ratis's request to start an election immediately. */
        TAKE_OVER,
        /** The {@code LogBase} after which the leader can continue. */
        BASE,
        /** Broadcast: the sender requests admission. */
        JOIN,
        /** Nothing but the {@link GenerationStamp}. */
        GENERATION;

        boolean isBallot() {
            return this == VOTE || this == VOTED;
        }
    }

    private static final Kind[] KINDS = Kind.values();

    /** Encodes the header that precedes the body. */
    static byte[] head(Kind kind, RaftPeerId from, RaftPeerId to, GenerationStamp stamp) {
        ByteString sender = from.toByteString();
        ByteString receiver = to.toByteString();
        ByteBuffer bytes =
                ByteBuffer.allocate(1 + 2 * Character.BYTES + sender.size() + receiver.size() + GenerationStamp.BYTES);
        bytes.put((byte) kind.ordinal());
        sender.copyTo(bytes.putChar((char) sender.size()));
        receiver.copyTo(bytes.putChar((char) receiver.size()));
        stamp.write(bytes);
        return bytes.array();
    }

    static Packet read(byte[] message) {
        ByteBuffer bytes = ByteBuffer.wrap(message);
        return new Packet(KINDS[bytes.get()], readId(bytes), readId(bytes), GenerationStamp.read(bytes), bytes);
    }

    private static RaftPeerId readId(ByteBuffer bytes) {
        return RaftPeerId.valueOf(ByteString.copyFrom(bytes, bytes.getChar()));
    }
}
