package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.format.PayloadCompression;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentReader;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentWriter;
import dev.natsbroker.broker.jetstream.store.file.segment.Segments;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreHealth;
import java.util.concurrent.Executor;

/** Releases the memory and the files of a store that is idle, closed or deleted. Owned by the stream's lane. */
record StoreLifecycle(
        StoreContext context,
        Executor background,
        StoreHealth health,
        Segments segments,
        SegmentReader reader,
        SegmentWriter writer,
        PayloadCompression compression) {

    /** Writes what is buffered, and releases memory. */
    void idle() {
        writer.flushIfPossible();
        reader.release();
        compression.release();
        segments.releaseAll();
        writer.release();
    }

    void close() {
        idle();
        segments.close();
    }

    void delete() {
        if (health.isDeleted()) {
            return;
        }
        health.markDeleted();
        segments.forgetAll();
        writer.writeShared();
        StreamDirectories.trash(context, background);
    }
}
