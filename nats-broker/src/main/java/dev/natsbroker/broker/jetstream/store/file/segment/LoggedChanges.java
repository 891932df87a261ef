package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.ProducerTable;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.format.PayloadCompression;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;

/**
 * Changes a stream's messages: each change is prepared, then logged, then applied. A change that is logged but cannot be applied (for lack of
 * memory, for instance) fails the store: the next start replays it, and until then nothing may follow it. Owned by the stream's lane.
 */
public final class LoggedChanges {
    private final StoreContext context;
    private final Segments segments;
    private final SegmentWriter writer;
    private final PayloadCompression compression;
    private final MessageTotals totals;
    private final MessageChanges changes;
    private final MessageRemoval removal;
    private final ProducerTable producers;

    private final RecordCodec codec = new RecordCodec();

    LoggedChanges(
            StoreContext context,
            Segments segments,
            SegmentWriter writer,
            PayloadCompression compression,
            MessageTotals totals,
            MessageChanges changes,
            MessageRemoval removal,
            ProducerTable producers) {
        this.context = context;
        this.segments = segments;
        this.writer = writer;
        this.compression = compression;
        this.totals = totals;
        this.changes = changes;
        this.removal = removal;
        this.producers = producers;
    }

    public void beginGroup() {
        context.health().ensureAlive();
        context.entries().groupBegin();
        context.progress().beginGroup();
    }

    /** A failed store does not end its group, so that the next start discards all of it. */
    public void endGroup() {
        context.progress().endGroup();
        if (!context.health().hasFailed()) {
            context.entries().groupEnd();
        }
    }

    public void append(NewMessage message) {
        requireSpaceInLog();
        if (message.sequence != totals.last() + 1) {
            throw new IllegalArgumentException(
                    "Sequence " + message.sequence + " does not follow the last, " + totals.last());
        }
        int at = writer.prepare(message.sequence, RecordCodec.lengthOf(message));
        byte[] buffer = writer.buffer();
        int length = codec.encode(buffer, at, message, compression);
        boolean written = writer.writeAhead(length);
        producers.beforeAdvance();
        context.entries().append(buffer, at, length);
        try {
            changes.append(buffer, at, length, at);
            if (written) {
                writer.wroteAhead();
            }
        } catch (RuntimeException | Error e) {
            context.health().fail(e);
            throw e;
        }
    }

    public void skipTo(long sequence, long timeNanos) {
        if (sequence <= totals.last()) {
            return;
        }
        requireSpaceInLog();
        writer.ensureCapacity(totals.last() + 1);
        producers.beforeAdvance();
        context.entries().skip(sequence, timeNanos);
        try {
            changes.skip(sequence, timeNanos);
        } catch (RuntimeException | Error e) {
            context.health().fail(e);
            throw e;
        }
    }

    private void requireSpaceInLog() {
        if (context.log().isFull()) {
            throw new StoreFullException(
                    "No space for the journal of " + context.files().directory(), null);
        }
    }

    public void eraseRemoved(long from, long to) {
        context.health().ensureAlive();
        context.entries().eraseRemoved(from, to);
        removal.eraseRemoved(from, to);
    }

    public boolean remove(long sequence, boolean erase) {
        Segment segment = segments.live(sequence);
        if (segment == null) {
            return context.damage().isLost(sequence) && removeLost(sequence, erase);
        }
        context.health().ensureAlive();
        removal.prepare(segment, sequence);
        context.entries().remove(sequence, erase);
        context.progress().markDirty();
        try {
            removal.remove(segment, sequence, erase);
        } catch (RuntimeException | Error e) {
            context.health().fail(e);
            throw e;
        }
        return true;
    }

    private boolean removeLost(long sequence, boolean erase) {
        if (context.damage()
                .subjects()
                .between(SubjectFilter.ALL, sequence, sequence)
                .isEmpty()) {
            return false;
        }
        context.health().ensureAlive();
        context.entries().remove(sequence, erase);
        removal.removeLost(SubjectFilter.ALL, sequence, sequence);
        if (erase) {
            removal.eraseRemoved(sequence, sequence);
        }
        return true;
    }
}
