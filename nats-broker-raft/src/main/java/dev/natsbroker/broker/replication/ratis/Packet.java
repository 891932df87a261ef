package dev.natsbroker.broker.replication.ratis;

import java.nio.ByteBuffer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A message between two members.
 *
 * @param to the member that is meant: another incarnation on the same server must not answer for it
 * @param body what follows the head
 */
record Packet(Kind kind, RaftPeerId from, RaftPeerId to, GenerationStamp stamp, ByteBuffer body) {

    /** The order is a part of the protocol. */
    enum Kind {
        /** An {@link AppendEntries}. */
        APPEND,
        /** An {@link AppendReply}. */
        APPENDED,
        /** Ratis's request for a vote. */
        VOTE,
        /** Its answer. */
        VOTED,
        /** Ratis's request to stand for an election at once. */
        TAKE_OVER,
        /** The {@link Base} after which the leader can go on. */
        BASE,
        /** To everybody: the sender asks to be admitted. */
        JOIN,
        /** Nothing but the {@link GenerationStamp}. */
        GENERATION;

        boolean isBallot() {
            return this == VOTE || this == VOTED;
        }
    }

    private static final Kind[] KINDS = Kind.values();

    /** What stands before the body. */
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
