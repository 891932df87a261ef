package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.replica.Manifest;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a group's manifest besides the directories.
 *
 * @param position the log position up to which the stores have the entries
 * @param fence see {@link Block#FENCE}
 * @param stores the inventory of each store, by number
 * @param targets the inventories on another replica, of the stores that changed in a part of the log that this replica skips
 */
record GroupNote(long position, long fence, Map<Long, Inventory> stores, Map<Long, Inventory> targets) {
    private static final GroupNote EMPTY = new GroupNote(0, 0, Map.of(), Map.of());

    /** Version 0.2.0 has written no targets. */
    GroupNote {
        targets = Objects.requireNonNullElse(targets, Map.of());
    }

    static GroupNote of(Manifest manifest) {
        return manifest.note().length == 0 ? EMPTY : Codec.decode(ByteBuffer.wrap(manifest.note()), GroupNote.class);
    }

    /** The inventory of each store at this position, once it is complete. */
    SortedMap<Long, Inventory> latest() {
        SortedMap<Long, Inventory> latest = new TreeMap<>(stores);
        latest.putAll(targets);
        return latest;
    }

    /** Whether version 0.2.0 has written it. */
    boolean lacksExtents() {
        return latest().values().stream().anyMatch(inventory -> inventory.extent() == null);
    }

    /**
     * The note with which the stores of {@code own} continue from this note.
     *
     * @param own null if it is lost
     */
    GroupNote rebase(@Nullable GroupNote own) {
        if (lacksExtents()) {
            throw new IllegalStateException("the other server has written no checkpoint since it was upgraded");
        }
        GroupNote old = Objects.requireNonNullElse(own, EMPTY);
        Map<Long, Inventory> kept = new TreeMap<>(old.stores);
        Map<Long, Inventory> changed = latest();
        kept.keySet().retainAll(changed.keySet());
        changed.entrySet()
                .removeIf(each -> kept.containsKey(each.getKey())
                        && !old.targets.containsKey(each.getKey())
                        && Objects.requireNonNull(each.getValue().extent()).position() <= old.position);
        return new GroupNote(position, fence, kept, changed);
    }
}
