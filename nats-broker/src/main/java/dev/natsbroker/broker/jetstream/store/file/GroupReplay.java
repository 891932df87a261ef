package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Replays atomic groups of entries: a group is applied when its end marker is read, and discarded if the journal ends within it. If further
 * entries follow, the marker did exist and was lost in a damaged range. Owned by the recovering thread.
 */
final class GroupReplay {
    /** Receives a journal entry. */
    interface Target {
        void entry(byte type, byte[] bytes, int offset, int length, long position);
    }

    private record Entry(
            byte type,
            @SuppressWarnings("ArrayRecordComponent") byte[] bytes,
            long position) {}

    /** The entries of a group are contiguous; this is an upper bound of an entry's framing overhead. */
    private static final int ENTRY_OVERHEAD_MAX = 64;

    private final Target target;
    private final List<Entry> held = new ArrayList<>();
    private boolean open;
    private long lastPosition;

    GroupReplay(Target target) {
        this.target = target;
    }

    void take(byte type, byte[] bytes, int offset, int length, long position) {
        if (open && position - lastPosition > length + ENTRY_OVERHEAD_MAX) {
            apply();
        }
        lastPosition = position;
        switch (type) {
            case JournalEntries.GROUP_BEGIN -> {
                drop();
                open = true;
            }
            case JournalEntries.GROUP_END -> apply();
            default -> {
                if (open) {
                    held.add(new Entry(type, Arrays.copyOfRange(bytes, offset, offset + length), position));
                } else {
                    target.entry(type, bytes, offset, length, position);
                }
            }
        }
    }

    /** Called at a damaged range of the journal that further entries follow. */
    void goOn() {
        if (open) {
            apply();
        }
    }

    /** Whether a group has begun and not yet ended. */
    boolean isOpen() {
        return open;
    }

    /** Called at the end of the journal: discards an incomplete group. */
    void cut() {
        drop();
    }

    private void apply() {
        for (Entry entry : held) {
            target.entry(entry.type, entry.bytes, 0, entry.bytes.length, entry.position);
        }
        drop();
    }

    private void drop() {
        open = false;
        held.clear();
    }
}
