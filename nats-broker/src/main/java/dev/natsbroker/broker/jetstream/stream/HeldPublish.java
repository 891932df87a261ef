package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * A copy of a publish that waits for the next leader of its stream. Servers exchange it in this layout. Immutable.
 *
 * <pre>
 *   | lengths of subject, reply, headers, body i32 | subject | reply | body |
 * </pre>
 */
final class HeldPublish {
    private static final int LENGTHS_BYTES = 4 * Integer.BYTES;

    /** The approximate memory of the objects that hold one publish. */
    private static final int OVERHEAD_BYTES = 48;

    /** Each server that a traced message passes changes these. */
    private static final Pattern HEADER_OF_HOP = Pattern.compile("\r\nNats-Trace-[^\r]*");

    private final byte[] bytes;

    private HeldPublish(byte[] bytes) {
        this.bytes = bytes;
    }

    static HeldPublish of(Message message) {
        ByteBuffer bytes = ByteBuffer.allocate(lengthOf(message));
        write(message, bytes);
        return new HeldPublish(bytes.array());
    }

    static int lengthOf(Message message) {
        return LENGTHS_BYTES + message.subjectLength() + message.replyLength() + message.bodyLength();
    }

    static void write(Message message, ByteBuffer into) {
        into.putInt(message.subjectLength())
                .putInt(message.replyLength())
                .putInt(message.headersLength())
                .putInt(message.bodyLength())
                .put(message.subjectBuffer(), message.subjectOffset(), message.subjectLength())
                .put(message.buffer(), message.replyOffset(), message.replyLength())
                .put(message.buffer(), message.bodyOffset(), message.bodyLength());
    }

    /** What is equal in all copies of a publish, on whichever server. */
    static UUID digestOf(Message message) {
        byte[] bytes = message.buffer();
        int payload = message.bodyOffset() + message.headersLength();
        String headers = new String(bytes, message.bodyOffset(), message.headersLength(), StandardCharsets.ISO_8859_1);
        OutboundMessage content = new OutboundMessage()
                .to(message.subjectBuffer(), message.subjectOffset(), message.subjectLength())
                .reply(bytes, message.replyOffset(), message.replyLength())
                .body(
                        HEADER_OF_HOP.matcher(headers).replaceAll("").getBytes(StandardCharsets.ISO_8859_1),
                        Arrays.copyOfRange(bytes, payload, message.bodyOffset() + message.bodyLength()));
        return UUID.nameUUIDFromBytes(of(content.view()).bytes);
    }

    static byte[] encode(List<HeldPublish> publishes) {
        ByteBuffer all = ByteBuffer.allocate(
                publishes.stream().mapToInt(each -> each.bytes.length).sum());
        publishes.forEach(each -> all.put(each.bytes));
        return all.array();
    }

    static List<HeldPublish> decode(byte[] encoded) {
        List<HeldPublish> publishes = new ArrayList<>();
        for (ByteBuffer all = ByteBuffer.wrap(encoded); all.hasRemaining(); ) {
            ByteBuffer lengths = all.slice();
            byte[] bytes = new byte[LENGTHS_BYTES + lengths.getInt(0) + lengths.getInt(4) + lengths.getInt(12)];
            all.get(bytes);
            publishes.add(new HeldPublish(bytes));
        }
        return publishes;
    }

    boolean hasReply() {
        return view().hasReply();
    }

    int memoryBytes() {
        return OVERHEAD_BYTES + bytes.length;
    }

    Message view() {
        ByteBuffer lengths = ByteBuffer.wrap(bytes);
        int subject = lengths.getInt();
        int reply = lengths.getInt();
        Message view = new Message();
        view.point(bytes, LENGTHS_BYTES, subject, LENGTHS_BYTES + subject, reply);
        view.body(LENGTHS_BYTES + subject + reply, lengths.getInt(), lengths.getInt());
        return view;
    }
}
