package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.jetstream.stream.core.Intake;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/** Appends and removes the messages of a stream that is being migrated to this server. Owned by the lane. */
public final class MigrationWriter {

    /** What a step may have beyond one message of the maximum size in Base64. */
    private static final int STEP_BYTES_MAX = 16 << 20;

    private static final int REMOVALS_MAX = 8 << 10;

    private final StreamContext context;
    private final WritableStore store;
    private final Intake ingest;
    private final StreamCommit commit;
    private final UsageReport usage;
    private ByteArrayOutputStream parts = new ByteArrayOutputStream();

    MigrationWriter(StreamContext context, Intake ingest, StreamCommit commit, UsageReport usage) {
        this.context = context;
        this.store = context.store();
        this.ingest = ingest;
        this.commit = commit;
        this.usage = usage;
    }

    /** Collects the parts of a step, which may exceed the maximum payload; returns all {@code total} bytes with the last part, else null. */
    public byte @Nullable [] assemble(byte[] part, int offset, int total) {
        long max = 2L * context.host().maxPayload() + STEP_BYTES_MAX;
        if (total > max) {
            throw JetStreamError.STREAM_RESTORE.toException(
                    "step of " + total + " bytes exceeds the maximum of " + max);
        }
        if (offset == 0) {
            parts.reset();
        } else if (offset != parts.size()) { // the earlier parts went to another leader
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
        parts.writeBytes(part);
        if (parts.size() < total) {
            return null;
        }
        byte[] step = parts.toByteArray();
        parts = new ByteArrayOutputStream();
        return step;
    }

    /** Appends a checked message with its own sequence and time. */
    public void append(IncomingMessage incoming) {
        NewMessage message = incoming.message();
        requireWithinMaxBytes(message);
        ingest.mirror(message.sequence, message.timeNanos, incoming);
    }

    /** Evicting the oldest message would be wrong: the original may have made space by removing another one. */
    private void requireWithinMaxBytes(NewMessage message) {
        long max = context.config().maxBytes();
        long size = store.sizeOf(message.subjectLength, message.headersLength, message.payloadLength);
        if (max > 0 && store.bytes() + size > max) {
            throw JetStreamError.STREAM_STORE_FAILED.toException("maximum bytes exceeded");
        }
    }

    /** Advances the last sequence past messages that are gone. */
    public void skipTo(long sequence, long timeNanos) {
        if (sequence > store.lastSequence()) {
            store.skipTo(sequence, timeNanos);
            commit.advanced(sequence);
        }
    }

    /** Removes the messages between each pair of bounds, inclusive, or some of them if they are many; returns whether it removed all. */
    public boolean remove(long[] bounds) {
        int left = REMOVALS_MAX;
        for (int i = 0; i + 1 < bounds.length && left > 0; i += 2) {
            long sequence = store.nextMatching(SubjectFilter.ALL, Math.max(1, bounds[i]));
            for (; sequence != 0 && sequence <= bounds[i + 1] && left > 0; left--) {
                store.remove(sequence, false);
                sequence = store.nextMatching(SubjectFilter.ALL, sequence + 1);
            }
        }
        commit.removed();
        usage.flush();
        return left > 0;
    }
}
