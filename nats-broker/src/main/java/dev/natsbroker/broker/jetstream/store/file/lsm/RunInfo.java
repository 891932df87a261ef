package dev.natsbroker.broker.jetstream.store.file.lsm;

import java.nio.ByteBuffer;

/**
 * What is needed to open a {@link SortedRun}.
 *
 * @param id the number in its file's name
 * @param entries the number of its entries, including tombstones
 * @param highest the highest first number of a value
 * @param directoryOffset where the page that lists its partitions begins
 * @param directoryLength the length of that page
 */
record RunInfo(long id, long entries, long highest, long directoryOffset, int directoryLength) {

    static final int BYTES = 36;

    static RunInfo take(ByteBuffer source) {
        return new RunInfo(source.getLong(), source.getLong(), source.getLong(), source.getLong(), source.getInt());
    }

    void put(ByteBuffer target) {
        target.putLong(id)
                .putLong(entries)
                .putLong(highest)
                .putLong(directoryOffset)
                .putInt(directoryLength);
    }
}
