package dev.natsbroker.broker.jetstream.store.file.lsm;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A range of keys in a sorted run, with its own index page and Bloom filter; see {@link RunWriter}.
 *
 * @param bound its keys are below this one
 * @param cached a slot for each page: the index page, the filter's pages, the data pages
 */
record RunPartition(byte[] bound, long indexOffset, int indexLength, int filterWords, byte[] @Nullable [] cached) {

    static final int INDEX_SLOT = 0;

    private static final int FILTER_PAGE_BYTES = BloomFilter.PAGE_WORDS * Long.BYTES;

    static RunPartition of(KeyCursor entry) {
        MapValue value = entry.valueInto(new MapValue());
        int words = (int) value.get(3);
        return new RunPartition(
                Arrays.copyOfRange(entry.key, entry.keyOffset, entry.keyOffset + entry.keyLength),
                value.get(0),
                (int) value.get(1),
                words,
                new byte[1 + BloomFilter.pagesFor(words) + (int) value.get(2)][]);
    }

    int filterSlot(int page) {
        return 1 + page;
    }

    long filterOffset(int page) {
        return indexOffset + indexLength + Integer.BYTES + (long) page * (FILTER_PAGE_BYTES + Integer.BYTES);
    }

    int filterLength(int page) {
        return Math.min(FILTER_PAGE_BYTES, filterWords * Long.BYTES - page * FILTER_PAGE_BYTES);
    }

    int dataSlot(int page) {
        return 1 + BloomFilter.pagesFor(filterWords) + page;
    }
}
