package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.store.DedupeTable;
import dev.natsbroker.broker.jetstream.store.IdDigest;
import dev.natsbroker.broker.jetstream.store.MessageIdTable;
import dev.natsbroker.broker.jetstream.store.MetadataStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.runtime.Timers;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A stream's deduplication state for {@code Nats-Msg-Id}: the ids within the duplicate window, and the id of the last message. An id lives as
 * long as the window, not as long as its message; the store persists it across restarts. Owned by the lane.
 *
 * <p>A server repeats a dead letter until it is acknowledged, after an outage of any length. So a stream that has received one keeps its latest
 * ids beyond the window, where they count for dead letters alone.
 */
public final class MessageIds {
    private static final long LEAST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** More persisted ids than this are not copied into memory when the ids are read from the messages. */
    private static final int KEPT_MAX = 1 << 20;

    private static final int OUTLIVING_MAX = 100_000;

    private final StreamContext context;
    private final StreamStore store;
    private final MessageTimes times;
    private final MessageIdTable table;
    private long windowNanos;
    private int outliving;
    private long foundAtNanos;
    private final MessageIdTable.Visitor onFound = this::found;
    private byte[] last = new byte[64];
    private int lastLength;
    private Timers.@Nullable Timer timer;

    public MessageIds(StreamContext context, MessageTimes times) {
        this.context = context;
        this.store = context.store();
        this.times = times;
        this.table = store.ids();
        this.windowNanos = context.config().duplicateWindowNanos();
    }

    /** Whether deduplication is enabled. */
    public boolean isOn() {
        return windowNanos > 0;
    }

    /** How many ids are remembered. */
    public long size() {
        return table.size();
    }

    /** The heap of the ids of a memory store. Those of file stores move to disk beyond a budget of their own. */
    public long heapBytes() {
        return table instanceof DedupeTable resident ? resident.bytes() * 3 / 2 : 0;
    }

    /** Changes the window, for existing ids too; 0 disables deduplication. */
    public void window(long nanos) {
        windowNanos = nanos;
        stop();
        release();
    }

    /** The sequence that was stored with the message's id within the window, or 0. */
    public long find(PublishHeaders headers) {
        long now = times.now();
        expire(now);
        long sequence = findAtAnyAge(headers);
        if (sequence == 0 || outliving == 0) {
            return sequence;
        }
        table.forEach(sequence, 1, onFound);
        return now - foundAtNanos < windowNanos ? sequence : 0;
    }

    private void found(long sequence, long dateNanos, byte[] ids, int offset, int length) {
        foundAtNanos = times.storedAt(sequence, dateNanos);
    }

    /** The sequence that was stored with the id of a server's dead letter, or 0. */
    public long findDeadLetter(PublishHeaders headers) {
        if (outliving == 0) {
            StreamNote.of(store).ofDeadLetterStream().saveIn(store);
            outliving = OUTLIVING_MAX;
        }
        return findAtAnyAge(headers);
    }

    private long findAtAnyAge(PublishHeaders headers) {
        return table.find(headers.bytes(), headers.start(PublishHeader.MSG_ID), headers.length(PublishHeader.MSG_ID));
    }

    /** How many ids of a store outlive the window. */
    public static int outlivingIn(MetadataStore store) {
        return StreamNote.of(store).deadLetters().isEmpty() ? 0 : OUTLIVING_MAX;
    }

    private void expire(long now) {
        while (table.size() > outliving && now - firstStoredAt() >= windowNanos) {
            table.removeFirst();
        }
    }

    private long firstStoredAt() {
        return times.storedAt(table.firstSequence(), table.firstDateNanos());
    }

    /** Records the id of a stored message. */
    public void stored(PublishHeaders headers, long sequence, long dateNanos) {
        lastLength = headers.length(PublishHeader.MSG_ID);
        if (lastLength > 0) {
            add(headers.bytes(), headers.start(PublishHeader.MSG_ID), lastLength, sequence, dateNanos);
        }
    }

    /** Records the id of the last message, which was stored or skipped without that header. */
    public void storedWithout(byte[] id, long sequence, long dateNanos) {
        if (isOn()) {
            store.logId(id, 0, id.length, sequence, dateNanos);
        }
        add(id, 0, id.length, sequence, dateNanos);
    }

    private void add(byte[] bytes, int start, int length, long sequence, long dateNanos) {
        last(bytes, start, length);
        if (isOn()) {
            table.put(bytes, start, length, sequence, dateNanos);
            if (timer == null) {
                timer = context.services().lane().timers().after(windowNanos, this::release);
            }
        }
    }

    /** Records the id of a mirrored or migrated message, which may be older than the window. */
    public void copied(PublishHeaders headers, long sequence, long dateNanos) {
        stored(headers, sequence, dateNanos);
        expire(times.now());
    }

    /** Records the id of a message that consumed a sequence but was not stored, for lack of interest. */
    public void skipped(PublishHeaders headers, long sequence, long dateNanos) {
        int length = headers.length(PublishHeader.MSG_ID);
        if (length > 0 && isOn()) {
            int start = headers.start(PublishHeader.MSG_ID);
            store.logId(headers.bytes(), start, length, sequence, dateNanos);
        }
        stored(headers, sequence, dateNanos);
    }

    private void last(byte[] bytes, int start, int length) {
        if (last.length < length) {
            last = new byte[length * 2];
        }
        System.arraycopy(bytes, start, last, 0, length);
        lastLength = length;
    }

    /** The id of the last message; empty if it had none, or only its digest is known. */
    public byte[] last() {
        return Arrays.copyOf(last, IdDigest.isDigest(last, 0, lastLength) ? 0 : lastLength);
    }

    /** Whether the last message had this id. */
    public boolean isLast(byte[] id) {
        byte[] stored = IdDigest.isDigest(last, 0, lastLength) ? new IdDigest().of(id, 0, id.length) : id;
        return Arrays.equals(stored, 0, stored.length, last, 0, lastLength);
    }

    /** Releases expired ids even if nothing is published to the stream any more. */
    private void release() {
        timer = null;
        if (!store.attempt(this::expireAndWait) && !context.isClosed()) {
            timer = context.services().lane().timers().after(LEAST_NANOS, this::release);
        }
    }

    private void expireAndWait() {
        long now = times.now();
        expire(now);
        if (table.size() > outliving && !context.isClosed()) {
            long delay = Math.max(LEAST_NANOS, firstStoredAt() + windowNanos - now);
            timer = context.services().lane().timers().after(delay, this::release);
        }
    }

    /** Cancels the timer. */
    public void stop() {
        context.services().lane().timers().cancel(timer);
        timer = null;
    }

    /** Resumes with the ids that the store has persisted. */
    public void recover() {
        outliving = outlivingIn(store);
        if (isOn() && !store.hasAllIds()) {
            readMessages();
            store.markAllIdsRead();
        }
        release();
        StoredMessage message = new StoredMessage();
        lastLength = 0;
        if (table.lastSequence() == store.lastSequence()) {
            table.forEach(store.lastSequence(), 1, (sequence, date, ids, offset, length) -> last(ids, offset, length));
        } else if (store.read(store.lastSequence(), message)) {
            byte[] id = idOf(message);
            last(id, 0, id.length);
        }
    }

    private static byte[] idOf(StoredMessage message) {
        PublishHeaders headers = new PublishHeaders();
        headers.scan(message.buffer(), message.headersOffset(), message.headersLength());
        return headers.copy(PublishHeader.MSG_ID);
    }

    /** Adds the ids of stored messages to the persisted ones, for a store that predates persisted ids, was restored, or is damaged. */
    private void readMessages() {
        long[] next = {Math.max(1, store.firstAtOrAfter(times.date(times.now() - windowNanos)))};
        DedupeTable kept = new DedupeTable(ThreadLocalRandom.current().nextLong());
        if (table.size() <= KEPT_MAX) {
            copy(table, kept);
        }
        table.forgetAll();
        try {
            kept.forEach(0, KEPT_MAX, (sequence, date, ids, offset, length) -> {
                readMessages(next[0], sequence - 1);
                table.put(ids, offset, length, sequence, date);
                next[0] = Math.max(next[0], sequence + 1);
            });
            readMessages(next[0], store.lastSequence());
        } catch (RuntimeException e) { // a read that fails must not lose the persisted ids
            table.forgetAll();
            copy(kept, table);
            throw e;
        }
    }

    private static void copy(MessageIdTable from, MessageIdTable to) {
        from.forEach(0, KEPT_MAX, (sequence, date, ids, offset, length) -> to.put(ids, offset, length, sequence, date));
    }

    private void readMessages(long from, long to) {
        StoredMessage message = new StoredMessage();
        long end = to + 1;
        for (long sequence = store.nextMatching(SubjectFilter.ALL, from);
                sequence > 0 && sequence < end;
                sequence = store.nextMatching(SubjectFilter.ALL, sequence + 1)) {
            if (store.read(sequence, message)) {
                byte[] id = idOf(message);
                table.put(id, 0, id.length, sequence, message.timeNanos());
            }
        }
    }
}
