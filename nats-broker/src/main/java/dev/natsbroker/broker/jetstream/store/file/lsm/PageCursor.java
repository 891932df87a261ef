package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.jetstream.store.Varints;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import java.util.Arrays;

/** Decodes a page of {@link PageBuilder}, whose checksum was verified. Reused; used by one thread. */
final class PageCursor extends KeyCursor {

    private int entriesEnd;
    private int restarts;
    private int at;

    /** Continues with another page, before its first entry. */
    PageCursor open(byte[] page, int length) {
        value = page;
        restarts = Bytes.getInt(page, length - Integer.BYTES);
        entriesEnd = length - (restarts + 1) * Integer.BYTES;
        at = 0;
        return this;
    }

    @Override
    boolean seek(byte[] wanted, int offset, int length) {
        int low = 0;
        int high = restarts - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            restartAt(middle);
            if (next() && compareKey(wanted, offset, length) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        restartAt(low);
        boolean isThere = next();
        while (isThere && compareKey(wanted, offset, length) < 0) {
            isThere = next();
        }
        return isThere;
    }

    private void restartAt(int number) {
        at = Bytes.getInt(value, entriesEnd + number * Integer.BYTES);
    }

    @Override
    boolean next() {
        if (at >= entriesEnd) {
            return false;
        }
        int shared = nextNumber();
        int suffix = nextNumber();
        valueLength = nextNumber();
        keyLength = shared + suffix;
        if (key.length < keyLength) {
            key = Arrays.copyOf(key, keyLength * 2);
        }
        System.arraycopy(value, at, key, shared, suffix);
        valueOffset = at + suffix;
        at = valueOffset + valueLength;
        return true;
    }

    private int nextNumber() {
        int number = (int) Varints.get(value, at);
        at += Varints.length(number);
        return number;
    }
}
