package dev.natsbroker.broker.jetstream.engine.log;

import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A FIFO queue of copies of the messages that wait for a stream's turn. They are stored back to back in chunks that the lane reuses, so
 * that nothing is allocated per message. Owned by the lane.
 *
 * <pre>
 *   message | lengths of subject, reply, headers, body i32 | subject | reply | body |
 * </pre>
 */
final class MessageBacklog {
    private static final int LENGTHS_BYTES = 4 * Integer.BYTES;

    private final BacklogSpace space;
    private final Deque<byte[]> chunks = new ArrayDeque<>(1);
    private final Deque<LaneReceiver> receivers = new ArrayDeque<>(1);
    private final ByteBuffer lengths = ByteBuffer.allocate(LENGTHS_BYTES);
    private final Message view = new Message();
    private int readAt;
    private int writeAt = BacklogSpace.CHUNK_BYTES;
    private long bytes;

    MessageBacklog(BacklogSpace space) {
        this.space = space;
    }

    /** How many bytes a message takes here. */
    static int sizeOf(Message message) {
        return LENGTHS_BYTES + message.subjectLength() + message.replyLength() + message.bodyLength();
    }

    long bytes() {
        return bytes;
    }

    void add(LaneReceiver receiver, Message message) {
        lengths.clear()
                .putInt(message.subjectLength())
                .putInt(message.replyLength())
                .putInt(message.headersLength())
                .putInt(message.bodyLength());
        write(lengths.array(), 0, LENGTHS_BYTES);
        write(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
        write(message.buffer(), message.replyOffset(), message.replyLength());
        write(message.buffer(), message.bodyOffset(), message.bodyLength());
        receivers.add(receiver);
        resize(sizeOf(message));
    }

    /** Delivers the first message to its receiver. The message is removed even if the receiver throws. */
    void deliverFirst() {
        read(lengths.clear().array(), LENGTHS_BYTES);
        int subject = lengths.getInt();
        int reply = lengths.getInt();
        int headers = lengths.getInt();
        int body = lengths.getInt();
        byte[] whole = space.scratch(subject + reply + body);
        read(whole, subject + reply + body);
        view.point(whole, 0, subject, subject, reply);
        view.body(subject + reply, headers, body);
        resize(-sizeOf(view));
        receivers.remove().receive(view);
    }

    private void resize(int change) {
        space.resized(bytes, bytes + change);
        bytes += change;
        if (bytes == 0) {
            space.giveBack(chunks.remove());
            readAt = 0;
            writeAt = BacklogSpace.CHUNK_BYTES;
        }
    }

    private void write(byte[] source, int offset, int length) {
        for (int done = 0; done < length; ) {
            if (writeAt == BacklogSpace.CHUNK_BYTES) {
                chunks.add(space.takeChunk());
                writeAt = 0;
            }
            int piece = Math.min(length - done, BacklogSpace.CHUNK_BYTES - writeAt);
            System.arraycopy(source, offset + done, chunks.getLast(), writeAt, piece);
            writeAt += piece;
            done += piece;
        }
    }

    private void read(byte[] target, int length) {
        for (int done = 0; done < length; ) {
            if (readAt == BacklogSpace.CHUNK_BYTES) {
                space.giveBack(chunks.remove());
                readAt = 0;
            }
            int piece = Math.min(length - done, BacklogSpace.CHUNK_BYTES - readAt);
            System.arraycopy(chunks.getFirst(), readAt, target, done, piece);
            readAt += piece;
            done += piece;
        }
    }
}
