package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.format.PayloadCompression;
import dev.natsbroker.broker.jetstream.store.file.ids.StoredIds;
import dev.natsbroker.broker.jetstream.store.file.segment.FilterScan;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentReader;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentWriter;
import dev.natsbroker.broker.jetstream.store.file.segment.Segments;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreHealth;
import dev.natsbroker.broker.jetstream.store.file.subjects.SubjectCatalog;
import java.util.concurrent.Executor;

/** Releases the memory and the files of a store that is idle, closed or deleted. Owned by the stream's lane. */
record StoreLifecycle(
        StoreContext context,
        Executor background,
        StoreHealth health,
        Segments segments,
        SubjectCatalog subjects,
        StoredIds ids,
        FilterScan scan,
        SegmentReader reader,
        SegmentWriter writer,
        PayloadCompression compression) {

    /** Installs the background work of the indexes, and releases the memory of a store that is idle. */
    void tick(boolean isIdle) {
        if (isIdle) {
            release();
        }
        if (!health.hasFailed()) {
            subjects.maintain(isIdle);
            ids.maintain(isIdle);
        }
    }

    /** Writes what is buffered, and releases memory. */
    private void release() {
        writer.flushIfPossible();
        reader.release();
        compression.release();
        scan.release();
        segments.releaseAll();
        writer.release();
    }

    void close() {
        release();
        closeIndexes();
        segments.close();
    }

    private void closeIndexes() {
        subjects.close();
        ids.close();
    }

    void delete() {
        if (health.isDeleted()) {
            return;
        }
        health.markDeleted();
        closeIndexes();
        reader.release();
        segments.forgetAll();
        writer.writeShared();
        StreamDirectories.trash(context, background);
    }
}
