package dev.natsbroker.broker.jetstream.store.file;

import java.util.concurrent.Executor;

/** Releases the memory and the files of a store that is idle, closed or deleted. Owned by the stream's lane. */
final class StoreLifecycle {
    private final StoreContext context;
    private final Executor background;
    private final StoreHealth health;
    private final Segments segments;
    private final SegmentReader reader;
    private final SegmentWriter writer;
    private final PayloadCompression compression;

    StoreLifecycle(
            StoreContext context,
            Executor background,
            StoreHealth health,
            Segments segments,
            SegmentReader reader,
            SegmentWriter writer,
            PayloadCompression compression) {
        this.context = context;
        this.background = background;
        this.health = health;
        this.segments = segments;
        this.reader = reader;
        this.writer = writer;
        this.compression = compression;
    }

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
