package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;

/** Budgets for subjects and message ids, with a fixed seed. */
public final class IndexSizes {

    /** A stream moves to disk with its fourth subject or tenth id; runs have a few entries, in several pages and partitions. */
    public static final DiskIndexOptions TINY = new DiskIndexOptions(1 << 10, 16, 4, 42);

    /** The same for some 80 subjects or ids. */
    public static final DiskIndexOptions SMALL = new DiskIndexOptions(32 << 10, 64, 16, 42);

    /** Like the default, whose budget and seed differ between JVMs. */
    public static final DiskIndexOptions LARGE = new DiskIndexOptions(
            256 << 20, DiskIndexOptions.DEFAULT.pageBytes(), DiskIndexOptions.DEFAULT.idsPerPart(), 42);

    private IndexSizes() {}
}
