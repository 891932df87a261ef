package dev.natsbroker.broker.subject;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All subscriptions to one filter: the plain ones and the queue groups. The key is the whole subject in the table of
 * literal subjects, and one token in the trie of wildcard filters. One thread at a time changes it, while any thread may read it.
 */
class FilterNode<T> extends Keyed {
    static final byte[] NO_KEY = {};
    private static final int LIST_BYTES = 90;

    private volatile @Nullable Slots<T> plain;
    private volatile @Nullable KeyTable<Slots<T>> groups;

    FilterNode(byte[] key) {
        super(key);
    }

    final @Nullable Slots<T> plain() {
        return plain;
    }

    final @Nullable KeyTable<Slots<T>> groups() {
        return groups;
    }

    final boolean hasEntries() {
        return plain != null || groups != null;
    }

    /** The heap of its member lists, without the members. */
    final long listBytes() {
        return (plain == null ? 0 : LIST_BYTES)
                + (groups == null ? 0 : KeyTable.BYTES + (long) groups.size() * LIST_BYTES);
    }

    /** The member list for this queue name, created on first use. */
    final Slots<T> slotsFor(byte[] subject, byte @Nullable [] queue) {
        if (queue == null) {
            return plain == null ? plain = new Slots<>(this, subject, null) : plain;
        }
        KeyTable<Slots<T>> table = groups == null ? groups = new KeyTable<>() : groups;
        int hash = Subjects.hash(queue, 0, queue.length);
        Slots<T> group = table.get(queue, 0, queue.length, hash);
        if (group == null) {
            group = new Slots<>(this, subject, queue);
            table.add(group, hash);
        }
        return group;
    }

    final void dropEmpty(Slots<T> empty) {
        if (empty == plain) {
            plain = null;
        } else if (groups != null) {
            groups.remove(empty, Subjects.hash(empty.key, 0, empty.key.length));
            if (groups.isEmpty()) {
                groups = null;
            }
        }
    }

    final void forEachEntry(Consumer<? super SubjectIndex.Entry<T>> action) {
        if (plain != null) {
            plain.forEach(action);
        }
        if (groups != null) {
            groups.forEach(group -> group.forEach(action));
        }
    }
}
