package dev.natsbroker.broker.jetstream.move;

import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The contents of a store for a range of sequences. Written and applied on the lanes of the stores.
 *
 * <pre>
 *   page      | ids | 0 u64 | messages | 0 u64 | end of the range u64 | the store's last sequence u64 | its last time i64 |
 *   id        | sequence u64 | date i64 | length u32 | id |
 *   message   | sequence u64 | time i64 | subject, headers and payload, each after its length u32 |
 * </pre>
 */
public final class MessagePage {

    /** A page ends after the message that reaches this size. */
    public static final int BYTES = 512 << 10;

    private static final int IDS_MAX = 8 << 10;
    private static final int FIELDS_BYTES = 64;
    private static final int TAIL_BYTES = 3 * Long.BYTES;

    private ByteBuffer page = ByteBuffer.allocate(4 << 10);

    private MessagePage() {}

    /** The page that begins at {@code from}, and ends at {@code to} or earlier. */
    public static byte[] read(StreamStore store, long from, long to) {
        return store.query(() -> encode(store, from, to));
    }

    private static byte[] encode(StreamStore store, long from, long to) {
        long beyondIds = store.ids().forEach(from, IDS_MAX, (sequence, date, id, offset, length) -> {});
        MessagePage messages = new MessagePage();
        long end =
                messages.addMessages(store, from, Math.min(to, beyondIds == 0 ? store.lastSequence() : beyondIds - 1));
        MessagePage all = new MessagePage();
        store.ids().forEach(from, IDS_MAX, (sequence, date, id, offset, length) -> {
            if (sequence <= end) {
                all.space(length).putLong(sequence).putLong(date).putInt(length).put(id, offset, length);
            }
        });
        if (!store.isComplete()) { // reading the ids has found damage
            throw new MissingMessageException();
        }
        all.space(messages.page.position()).putLong(0).put(messages.page.flip()).putLong(0);
        all.page.putLong(end).putLong(store.lastSequence()).putLong(store.lastTimeNanos());
        return Arrays.copyOf(all.page.array(), all.page.position());
    }

    /** Returns where the range ends. */
    private long addMessages(StreamStore store, long from, long limit) {
        StoredMessage message = new StoredMessage();
        for (long next = store.nextMatching(SubjectFilter.ALL, from);
                next != 0 && next <= limit;
                next = store.nextMatching(SubjectFilter.ALL, next + 1)) {
            if (page.position() >= BYTES) {
                return next - 1;
            }
            if (store.read(next, message)) {
                space(0).putLong(next).putLong(message.timeNanos());
                addPart(message.buffer(), message.subjectOffset(), message.subjectLength());
                addPart(message.buffer(), message.headersOffset(), message.headersLength());
                addPart(message.buffer(), message.payloadOffset(), message.payloadLength());
            }
        }
        return limit;
    }

    private void addPart(byte[] bytes, int offset, int length) {
        space(length).putInt(length).put(bytes, offset, length);
    }

    private ByteBuffer space(int bytes) {
        if (page.remaining() < bytes + FIELDS_BYTES) {
            page = ByteBuffer.allocate(2 * page.capacity() + bytes).put(page.flip());
        }
        return page;
    }

    /** The last sequence that a page covers. */
    public static long endOf(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong(bytes.length - TAIL_BYTES);
    }

    /** The last sequence of the store from which a page was read. */
    public static long lastSequenceOf(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong(bytes.length - TAIL_BYTES + Long.BYTES);
    }

    /** Appends a page that begins after the store's last sequence. */
    public static void apply(byte[] bytes, StreamStore store) {
        ByteBuffer page = ByteBuffer.wrap(bytes);
        applyIds(page, store);
        applyMessages(page, store);
        long end = page.getLong();
        boolean isLast = end == page.getLong();
        store.skipTo(end, isLast ? page.getLong() : 0);
    }

    private static void applyIds(ByteBuffer page, StreamStore store) {
        for (long sequence = page.getLong(); sequence != 0; sequence = page.getLong()) {
            long date = page.getLong();
            ByteBuffer id = nextPart(page);
            if (sequence > store.ids().lastSequence()) {
                store.logId(id.array(), id.arrayOffset(), id.remaining(), sequence, date);
                store.ids().put(id.array(), id.arrayOffset(), id.remaining(), sequence, date);
            }
        }
    }

    private static void applyMessages(ByteBuffer page, StreamStore store) {
        NewMessage message = new NewMessage();
        for (message.sequence = page.getLong(); message.sequence != 0; message.sequence = page.getLong()) {
            message.timeNanos = page.getLong();
            ByteBuffer subject = nextPart(page);
            ByteBuffer headers = nextPart(page);
            ByteBuffer payload = nextPart(page);
            message.subject(page.array(), subject.arrayOffset(), subject.remaining());
            message.headers(page.array(), headers.arrayOffset(), headers.remaining());
            message.payload(page.array(), payload.arrayOffset(), payload.remaining());
            store.skipTo(message.sequence - 1, 0);
            store.append(message);
        }
    }

    private static ByteBuffer nextPart(ByteBuffer page) {
        int length = page.getInt();
        ByteBuffer part = page.slice(page.position(), length);
        page.position(page.position() + length);
        return part;
    }
}
