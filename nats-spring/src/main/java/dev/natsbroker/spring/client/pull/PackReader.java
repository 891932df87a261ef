package dev.natsbroker.spring.client.pull;

import dev.natsbroker.spring.client.wire.PackedHeadReader;
import dev.natsbroker.spring.client.wire.PackedHeadReader.Head;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads packs: many deliveries in one message, whose ack subject has the delivery count 0. Used by one thread at a time.
 *
 * <pre>
 * version:u8 count:i32 charged_bytes:i32, then for each message
 * stream_seq:i64 consumer_seq:i64 time_nanos:i64 pending:i64 deliveries:i32
 * subject_length:i32 headers_length:i32 payload_length:i32 subject headers payload
 * </pre>
 */
public final class PackReader {
    private static final int VERSION = 1;
    private static final int START_BYTES = 1 + 2 * Integer.BYTES;
    private static final int ENTRY_BYTES = 4 * Long.BYTES + 4 * Integer.BYTES;

    /** The numbers in an ack subject, and the tokens before them in its two forms. */
    private static final int NUMBERS = 5;

    private static final int V1_PREFIX_TOKENS = 4;
    private static final int V2_PREFIX_TOKENS = 6;

    /** More than the numbers, sizes and blanks of a control line take. */
    private static final int NUMBERS_LENGTH_MAX = 128;

    private final Connection connection;
    private final PackedHeadReader heads;
    private @Nullable PackOrigin lastOrigin;
    private long packs;

    /**
     * The content of a pack.
     *
     * @param chargedBytes what the server has deducted from the bytes of the pull request
     */
    public record Pack(List<Message> messages, int chargedBytes) {}

    /** Creates a reader for the packs that arrive on this connection. */
    public PackReader(Connection connection) {
        this.connection = connection;
        this.heads = new PackedHeadReader(connection.getOptions());
    }

    /** Whether a delivery is a pack. */
    public static boolean isPack(Message message) {
        return message.isJetStream() && message.getReplyTo().startsWith("0.", numbersAt(message.getReplyTo()));
    }

    private static int numbersAt(String ackSubject) {
        boolean isV2 = afterTokens(ackSubject, 0, V2_PREFIX_TOKENS + NUMBERS - 1) <= ackSubject.length();
        return afterTokens(ackSubject, 0, isV2 ? V2_PREFIX_TOKENS : V1_PREFIX_TOKENS);
    }

    /** Where the token after so many begins; beyond the subject's length if there is none. */
    private static int afterTokens(String subject, int from, int tokens) {
        int position = from;
        for (int i = 0; i < tokens; i++) {
            position = subject.indexOf('.', position) + 1;
            if (position == 0) {
                return subject.length() + 1;
            }
        }
        return position;
    }

    /**
     * Returns messages that share no memory with the pack, so that one that is kept does not keep the others.
     *
     * @throws IllegalArgumentException if the pack is malformed
     */
    public Pack read(Message pack) {
        ByteBuffer in = ByteBuffer.wrap(pack.getData());
        require(in.remaining() >= START_BYTES, "it is too short");
        int version = in.get();
        require(version == VERSION, "its version is " + version + ", not " + VERSION);
        int count = in.getInt();
        int chargedBytes = in.getInt();
        require(count > 0 && count <= in.remaining() / ENTRY_BYTES, "it cannot hold " + count + " messages");
        require(chargedBytes >= 0, "its size is negative");
        Entries entries = new Entries(originOf(pack), in);
        List<Message> messages = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            messages.add(entries.next());
        }
        require(!in.hasRemaining(), "bytes follow its last message");
        return new Pack(messages, chargedBytes);
    }

    /** Packs of one origin share the object, by which their messages are found to share acknowledgements. */
    private PackOrigin originOf(Message pack) {
        String ackSubject = pack.getReplyTo();
        int numbers = numbersAt(ackSubject);
        PackOrigin origin = new PackOrigin(
                connection,
                pack.getSubscription(),
                pack.getSID(),
                ackSubject.substring(0, numbers),
                ackSubject.substring(afterTokens(ackSubject, numbers, NUMBERS) - 1));
        PackOrigin last = lastOrigin;
        if (last != null && last.equals(origin)) {
            return last;
        }
        lastOrigin = origin;
        return origin;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** The messages of one pack. */
    private final class Entries {
        private final PackOrigin origin;
        private final long pack = ++packs;
        private final ByteBuffer in;
        private final byte[] bytes;
        private final int restLength;

        /** The last head without headers, and where its subject is: the next message often has the same. */
        private @Nullable Head plain;

        private int plainFrom;
        private int plainTo;

        Entries(PackOrigin origin, ByteBuffer in) {
            this.origin = origin;
            this.in = in;
            this.bytes = in.array();
            this.restLength = origin.sid().length()
                    + origin.ackPrefix().length()
                    + origin.ackSuffix().length()
                    + NUMBERS_LENGTH_MAX;
        }

        PackedMessage next() {
            require(in.remaining() >= ENTRY_BYTES, "it ends before its last message");
            PackedMessage.Numbers numbers =
                    new PackedMessage.Numbers(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getInt());
            int subjectLength = in.getInt();
            int headersLength = in.getInt();
            int payloadLength = in.getInt();
            require(
                    subjectLength > 0
                            && headersLength >= 0
                            && payloadLength >= 0
                            && (long) subjectLength + headersLength + payloadLength <= in.remaining(),
                    "the sizes of a message do not fit into it");
            int from = in.position();
            Head head = readableHead(from, subjectLength, headersLength);
            if (head == null) {
                String replyTo = origin.ackSubject(numbers);
                head = heads.repair(bytes, from, subjectLength, headersLength, origin.sid(), replyTo, payloadLength);
            }
            int payload = from + subjectLength + headersLength;
            in.position(payload + payloadLength);
            return new PackedMessage(origin, pack, numbers, head, Arrays.copyOfRange(bytes, payload, in.position()));
        }

        private @Nullable Head readableHead(int from, int subjectLength, int headersLength) {
            int to = from + subjectLength;
            if (headersLength == 0 && Arrays.equals(bytes, from, to, bytes, plainFrom, plainTo)) {
                return plain;
            }
            if (!heads.isReadable(bytes, from, subjectLength, headersLength, restLength)) {
                return null;
            }
            Head head = heads.read(bytes, from, subjectLength, headersLength);
            if (headersLength == 0) {
                plain = head;
                plainFrom = from;
                plainTo = to;
            }
            return head;
        }
    }
}
