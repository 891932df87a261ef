package dev.natsbroker.spring.debezium.resync;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.springframework.util.DigestUtils;

/**
 * The keys of a table in limited memory. It keeps their hashes within a range, and narrows that whenever it is full. The rest is left to the
 * {@linkplain #next next} pass over the table. Used by one thread.
 */
public final class KeyHashes {
    private static final int FIRST_LENGTH = 4;

    private final int capacity;
    private final long from;
    private long to = Long.MAX_VALUE;
    private long[] hashes = new long[FIRST_LENGTH];
    private int size;
    private boolean isSorted;

    public KeyHashes(int capacity) {
        this(capacity, Long.MIN_VALUE);
    }

    private KeyHashes(int capacity, long from) {
        this.capacity = capacity;
        this.from = from;
    }

    public void add(String key) {
        if (size == hashes.length) {
            makeRoom();
        }
        long hash = hashOf(key);
        if (hash >= from && hash <= to) {
            hashes[size++] = hash;
            isSorted = false;
        }
    }

    private void makeRoom() {
        if (size < capacity) {
            hashes = Arrays.copyOf(hashes, 2 * size);
        } else {
            Arrays.sort(hashes);
            size -= size / 4;
            to = hashes[size - 1];
        }
    }

    /** Whether the key is in the range of this pass, and was not added. */
    public boolean lacks(String key) {
        if (!isSorted) {
            Arrays.sort(hashes, 0, size);
            isSorted = true;
        }
        long hash = hashOf(key);
        return hash >= from && hash <= to && Arrays.binarySearch(hashes, 0, size, hash) < 0;
    }

    /** An empty one for the hashes above its range; null if there are none. */
    public @Nullable KeyHashes next() {
        return to == Long.MAX_VALUE ? null : new KeyHashes(capacity, to + 1);
    }

    private static long hashOf(String key) {
        return ByteBuffer.wrap(DigestUtils.md5Digest(key.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }
}
