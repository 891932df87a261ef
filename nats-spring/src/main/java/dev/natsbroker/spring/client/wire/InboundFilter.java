package dev.natsbroker.spring.client.wire;

import io.nats.client.Options;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stands between a socket and the client library's reader, which ends at the first message that it cannot parse. Owned by the reader thread.
 *
 * <p>Bytes are read into the caller's buffer and inspected there. Only the <em>head</em> of a message, its control line and headers, is looked
 * at; the payload is skipped by its size. A head that is not complete is held back until it is, and one that is not readable is replaced.
 * The marked messages of a {@link ReplyReceiver} do not pass: they go to the {@link ReplyReader}.
 */
public final class InboundFilter {
    private static final int HELD_CAPACITY = 1024;
    private static final int HELD_CAPACITY_KEPT = 256 * 1024;
    private static final int LINE_END = 2;
    private static final int INCOMPLETE = -1;

    /** The socket, as {@link java.io.InputStream#read(byte[], int, int)}. */
    public interface Source {
        int read(byte[] into, int offset, int length) throws IOException;
    }

    private final Source source;
    private final MessageRepair repair;
    private final ReplyReader replies;
    private final ControlLine line = new ControlLine();

    /** Inspected bytes that the caller gets next. */
    private ByteBuffer ready = ByteBuffer.allocate(0);

    /** Bytes that were read, but have not passed the inspection. */
    private byte[] held = new byte[HELD_CAPACITY];

    private int heldLength;
    private boolean needsInput = true;

    /** How many of the next bytes belong to a message whose head has been inspected. */
    private long unexamined;

    InboundFilter(Source source, MessageRepair repair, Supplier<@Nullable ReplyReceiver> receiver) {
        this.source = source;
        this.repair = repair;
        this.replies = new ReplyReader(receiver);
    }

    /** {@code receiver} gives null while the connection has none. */
    public static InboundFilter of(Source source, Options options, Supplier<@Nullable ReplyReceiver> receiver) {
        return new InboundFilter(source, MessageRepair.of(options), receiver);
    }

    /** Blocks until it has at least one byte; returns their number, or -1 at the end of the stream. */
    public int read(byte[] into, int offset, int length) throws IOException {
        while (!ready.hasRemaining()) {
            replies.deliver(); // only now has jnats queued the messages that came before them
            int passed = heldLength < length ? readInPlace(into, offset, length) : readLongHead();
            if (passed != 0) {
                return passed;
            }
        }
        int count = Math.min(length, ready.remaining());
        ready.get(into, offset, count);
        if (!ready.hasRemaining()) {
            ready = ByteBuffer.allocate(0);
        }
        return count;
    }

    private int readInPlace(byte[] into, int offset, int length) throws IOException {
        System.arraycopy(held, 0, into, offset, heldLength);
        int count = needsInput ? source.read(into, offset + heldLength, length - heldLength) : 0;
        if (count < 0) {
            return count;
        }
        int end = offset + heldLength + count;
        return inspect(into, offset, end);
    }

    /** For a head that does not fit into the caller's buffer. What passes goes to {@link #ready}. */
    private int readLongHead() throws IOException {
        if (needsInput) {
            if (heldLength == held.length) {
                held = Arrays.copyOf(held, 2 * heldLength);
            }
            int count = source.read(held, heldLength, held.length - heldLength);
            if (count < 0) {
                return count;
            }
            heldLength += count;
        }
        byte[] bytes = held;
        int passed = inspect(bytes, 0, heldLength);
        if (passed > 0) {
            ready = ByteBuffer.allocate(passed + ready.remaining())
                    .put(bytes, 0, passed)
                    .put(ready)
                    .flip();
        }
        return 0;
    }

    /** Returns how many bytes pass, now at {@code from}. They are followed by a replacement in {@link #ready}, if any, and the rest is held. */
    private int inspect(byte[] bytes, int from, int to) {
        int position = from;
        int passedEnd = from;
        while (true) {
            int skipped = (int) Math.min(unexamined, to - position);
            if (replies.isInReply()) {
                replies.append(bytes, position, position + skipped);
            } else {
                passedEnd = pass(bytes, position, position + skipped, passedEnd);
            }
            position += skipped;
            unexamined -= skipped;
            int next = position == to ? INCOMPLETE : inspectHead(bytes, position, to);
            if (next != INCOMPLETE && replies.takes(line)) {
                beginReply(bytes, next);
            } else if (next == INCOMPLETE || ready.hasRemaining()) {
                needsInput = next == INCOMPLETE;
                hold(bytes, needsInput ? position : next, to);
                return passedEnd - from;
            } else {
                passedEnd = pass(bytes, position, next, passedEnd);
            }
            position = next;
        }
    }

    /** Closes the gap that replies have left, and returns the new end of the bytes that pass. */
    private static int pass(byte[] bytes, int from, int to, int passedEnd) {
        if (passedEnd != from) {
            System.arraycopy(bytes, from, bytes, passedEnd, to - from);
        }
        return passedEnd + to - from;
    }

    private void beginReply(byte[] bytes, int headEnd) {
        if (ready.hasRemaining()) {
            byte[] replacement = ready.array();
            ready = ByteBuffer.allocate(0);
            line.read(replacement, 0, replacement.length);
            replies.begin(line, replacement, replacement.length);
        } else {
            replies.begin(line, bytes, headEnd);
        }
    }

    /** Returns the position after the head, or {@link #INCOMPLETE}. */
    private int inspectHead(byte[] bytes, int from, int to) {
        if (!line.read(bytes, from, to)) {
            return INCOMPLETE;
        }
        int start = line.end();
        if (!line.isMessage()) {
            return start;
        }
        boolean mayHoldHeaders = !line.hasHeaders()
                && !line.hasReply()
                && MessageGetResponses.mayBeOne(bytes, start, to, line.payloadSize());
        if (to - start < (mayHoldHeaders ? line.payloadSize() : line.headerSize())) {
            return INCOMPLETE;
        }
        if (mayHoldHeaders) {
            byte[] response = MessageGetResponses.repair(bytes, start, start + line.payloadSize(), repair::note);
            if (response != null) {
                ready = ByteBuffer.wrap(repair.ofPayload(line, response));
                unexamined = LINE_END;
                return start + line.payloadSize();
            }
        }
        int end = start + line.headerSize();
        if (!line.isReadable(repair.maxControlLine())
                || (line.hasHeaders() && !HeaderBlocks.isReadable(bytes, start, end, line.isPublished()))) {
            ready = ByteBuffer.wrap(repair.ofHead(line, bytes));
        }
        unexamined = (long) line.payloadSize() + LINE_END;
        return end;
    }

    private void hold(byte[] bytes, int from, int to) {
        heldLength = to - from;
        if (bytes == held && from == 0) {
            return;
        }
        if (bytes == held || heldLength > held.length || held.length > HELD_CAPACITY_KEPT) {
            held = new byte[Math.max(HELD_CAPACITY, heldLength)];
        }
        System.arraycopy(bytes, from, held, 0, heldLength);
    }
}
