package dev.natsbroker.broker.jetstream.store.file.lsm;

import java.io.IOException;
import java.util.List;

/** The entries of several cursors in one order. Of equal keys, it shows that of the newest source. */
final class MergedCursor extends KeyCursor {

    private final List<KeyCursor> sources;

    /** The numbers of the sources that have an entry, by its key and then by age. They are few, and the first often stays the first. */
    private final int[] order;

    private int size;

    /** @param sources newest first */
    MergedCursor(List<KeyCursor> sources) {
        this.sources = sources;
        this.order = new int[sources.size()];
    }

    @Override
    boolean seek(byte[] wanted, int offset, int length) throws IOException {
        size = 0;
        for (int source = 0; source < sources.size(); source++) {
            if (sources.get(source).seek(wanted, offset, length)) {
                System.arraycopy(order, 0, order, 1, size++);
                order[0] = source;
                sink(0);
            }
        }
        return show();
    }

    @Override
    boolean next() throws IOException {
        while (size > 1 && sources.get(order[1]).compareKey(key, keyOffset, keyLength) == 0) {
            advance(1);
        }
        advance(0);
        return show();
    }

    private void advance(int place) throws IOException {
        if (sources.get(order[place]).next()) {
            sink(place);
        } else {
            System.arraycopy(order, place + 1, order, place, --size - place);
        }
    }

    private void sink(int from) {
        int source = order[from];
        int place = from;
        for (; place + 1 < size && precedes(order[place + 1], source); place++) {
            order[place] = order[place + 1];
        }
        order[place] = source;
    }

    private boolean precedes(int one, int other) {
        KeyCursor cursor = sources.get(other);
        int comparison = sources.get(one).compareKey(cursor.key, cursor.keyOffset, cursor.keyLength);
        return comparison < 0 || comparison == 0 && one < other;
    }

    private boolean show() {
        if (size > 0) {
            pointAt(sources.get(order[0]));
        }
        return size > 0;
    }
}
