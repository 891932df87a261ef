package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;

/** Budgets with which a few subjects or message ids are already on disk. */
public final class IndexSizes {

    /** A stream moves to disk with its fourth subject or tenth id; runs have a few entries, in several pages and partitions. */
    public static final DiskIndexOptions TINY = new DiskIndexOptions(1 << 10, 16, 4, 42);

    /** The same for some 80 subjects or ids. */
    public static final DiskIndexOptions SMALL = new DiskIndexOptions(32 << 10, 64, 16, 42);

    private IndexSizes() {}
}
