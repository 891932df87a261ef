package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.jetstream.store.Varints;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encodes one page of entries in ascending order. A key omits the prefix that it shares with the one before, except at a restart point, where a
 * binary search can begin. Reused; used by one thread.
 *
 * <pre>
 *   page    entries | n × offset of a restart point u32 | n u32
 *   entry   shared bytes | suffix length | value length (three varints) | suffix | value
 * </pre>
 */
final class PageBuilder {

    private static final int RESTART_INTERVAL = 16;

    private byte[] bytes = new byte[256];
    private int length;
    private int[] restarts = new int[16];
    private int entries;
    private byte[] lastKey = new byte[64];
    private int lastLength;

    boolean isEmpty() {
        return entries == 0;
    }

    int length() {
        return length;
    }

    void add(KeyCursor entry) {
        int at = addKey(entry.key, entry.keyOffset, entry.keyLength, entry.valueLength);
        System.arraycopy(entry.value, entry.valueOffset, bytes, at, entry.valueLength);
    }

    void add(byte[] key, MapValue value) {
        int at = addKey(key, 0, key.length, value.encodedLength());
        value.encode(bytes, at);
    }

    /** Returns where the value belongs. */
    private int addKey(byte[] key, int offset, int keyLength, int valueLength) {
        int shared = 0;
        if (entries % RESTART_INTERVAL == 0) {
            addRestart();
        } else {
            shared = sharedWithLast(key, offset, keyLength);
        }
        int suffix = keyLength - shared;
        ensure(3 * Varints.LENGTH_MAX + suffix + valueLength);
        int at = Varints.put(valueLength, bytes, Varints.put(suffix, bytes, Varints.put(shared, bytes, length)));
        System.arraycopy(key, offset + shared, bytes, at, suffix);
        if (lastKey.length < keyLength) {
            lastKey = Arrays.copyOf(lastKey, keyLength * 2);
        }
        System.arraycopy(key, offset + shared, lastKey, shared, suffix);
        lastLength = keyLength;
        entries++;
        length = at + suffix + valueLength;
        return at + suffix;
    }

    private void addRestart() {
        int number = entries / RESTART_INTERVAL;
        if (number == restarts.length) {
            restarts = Arrays.copyOf(restarts, number * 2);
        }
        restarts[number] = length;
    }

    private int sharedWithLast(byte[] key, int offset, int keyLength) {
        return Arrays.mismatch(lastKey, 0, lastLength, key, offset, offset + keyLength);
    }

    /** The shortest key that is above this page and not above the entry that follows it. */
    byte[] boundBefore(KeyCursor next) {
        int shared = sharedWithLast(next.key, next.keyOffset, next.keyLength);
        return Arrays.copyOfRange(next.key, next.keyOffset, next.keyOffset + shared + 1);
    }

    /** The lowest key that is above this page. */
    byte[] lastBound() {
        byte[] bound = new byte[lastLength + 1];
        System.arraycopy(lastKey, 0, bound, 0, lastLength);
        return bound;
    }

    /** Completes the page and starts the next one. The result is valid until that gets an entry. */
    ByteBuffer finish() {
        int count = (entries + RESTART_INTERVAL - 1) / RESTART_INTERVAL;
        ensure((count + 1) * Integer.BYTES);
        ByteBuffer page = Bytes.wrap(bytes).position(length);
        for (int i = 0; i < count; i++) {
            page.putInt(restarts[i]);
        }
        length = 0;
        entries = 0;
        return page.putInt(count).flip();
    }

    private void ensure(int space) {
        if (bytes.length - length < space) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + space));
        }
    }
}
