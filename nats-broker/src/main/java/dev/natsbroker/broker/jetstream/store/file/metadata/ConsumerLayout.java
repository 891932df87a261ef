package dev.natsbroker.broker.jetstream.store.file.metadata;

import dev.natsbroker.broker.jetstream.store.file.format.ConsumerFile;
import dev.natsbroker.broker.jetstream.store.file.format.ConsumerPack;
import dev.natsbroker.broker.jetstream.store.file.format.StateFile;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;

/**
 * Decides which file holds each consumer of a stream, and tracks the files that the next checkpoint has to write or delete. A consumer has
 * its own file until the stream has many; from then on, it moves into its {@link ConsumerPack} when that is written. Owned by the stream's
 * lane.
 */
final class ConsumerLayout {
    /** The ids of the live consumers; a view. */
    private final NavigableSet<Integer> ids;

    /** The consumer that each file of a single consumer was last written for, by name. */
    private final Map<String, Integer> owners = new HashMap<>();

    private final Set<Integer> packs = new HashSet<>();
    private final Set<Integer> changedIds = new TreeSet<>();
    private final Set<Integer> changedPacks = new TreeSet<>();
    private final Set<String> obsoleteNames = new TreeSet<>();

    ConsumerLayout(NavigableSet<Integer> ids) {
        this.ids = ids;
    }

    /** Records where a consumer was found when the stream was opened. */
    void found(ConsumerFile file, boolean isPacked) {
        if (isPacked) {
            packs.add(ConsumerPack.numberOf(file.id()));
        } else {
            owners.put(file.name(), file.id());
        }
    }

    void changed(int id) {
        changedIds.add(id);
    }

    /** Records that the files may hold a consumer, or a version of it, that is no longer valid. */
    void removed(int id, String name) {
        changedIds.remove(id);
        if (owners.remove(name, id)) {
            obsoleteNames.add(name);
        }
        if (packs.contains(ConsumerPack.numberOf(id))) {
            changedPacks.add(ConsumerPack.numberOf(id));
        }
    }

    private boolean isPacking() {
        return !packs.isEmpty() || ids.size() > ConsumerPack.IDS;
    }

    /** Captures the changed files; {@code snapshots} is asked only for the consumers in them. */
    ConsumerCheckpoint capture(IntFunction<ConsumerFile> snapshots) {
        ConsumerCheckpoint checkpoint = new ConsumerCheckpoint();
        boolean isPacking = isPacking();
        for (int id : changedIds) {
            if (isPacking && ConsumerPack.numberOf(id) > 0) {
                changedPacks.add(ConsumerPack.numberOf(id));
            } else {
                captureSingle(snapshots.apply(id), checkpoint);
            }
        }
        checkpoint.hasPacks = !packs.isEmpty() || !changedPacks.isEmpty();
        changedPacks.forEach(number -> capturePack(number, snapshots, checkpoint));
        obsoleteNames.removeIf(owners::containsKey);
        checkpoint.obsoleteNames.addAll(obsoleteNames);
        changedIds.clear();
        changedPacks.clear();
        obsoleteNames.clear();
        return checkpoint;
    }

    private void captureSingle(ConsumerFile file, ConsumerCheckpoint checkpoint) {
        owners.put(file.name(), file.id());
        checkpoint.files.add(file);
    }

    private void capturePack(int number, IntFunction<ConsumerFile> snapshots, ConsumerCheckpoint checkpoint) {
        int first = number * ConsumerPack.IDS;
        List<ConsumerFile> files = new ArrayList<>();
        for (int id : ids.subSet(first, true, first + ConsumerPack.IDS - 1, true)) {
            ConsumerFile file = snapshots.apply(id);
            files.add(file);
            if (owners.remove(file.name(), id)) {
                obsoleteNames.add(file.name());
            }
        }
        if (files.isEmpty()) {
            packs.remove(number);
            checkpoint.obsoletePacks.add(number);
        } else {
            packs.add(number);
            checkpoint.files.add(new ConsumerPack(number, files));
        }
    }

    /** The checkpoint was not written, or only in part: the next one has to write the same files. */
    void giveBack(ConsumerCheckpoint checkpoint) {
        for (StateFile file : checkpoint.files) {
            switch (file) {
                case ConsumerPack pack -> changedPacks.add(pack.number());
                case ConsumerFile single -> {
                    if (ids.contains(single.id())) {
                        changedIds.add(single.id());
                    }
                }
            }
        }
        packs.addAll(checkpoint.obsoletePacks);
        changedPacks.addAll(checkpoint.obsoletePacks);
        obsoleteNames.addAll(checkpoint.obsoleteNames);
    }

    /** The files of a new store with these consumers. */
    List<StateFile> arrange(Collection<ConsumerFile> consumers) {
        List<StateFile> files = new ArrayList<>();
        Map<Integer, List<ConsumerFile>> packed = new TreeMap<>();
        boolean isPacking = isPacking();
        for (ConsumerFile consumer : consumers) {
            int number = ConsumerPack.numberOf(consumer.id());
            if (isPacking && number > 0) {
                packed.computeIfAbsent(number, each -> new ArrayList<>()).add(consumer);
            } else {
                files.add(consumer);
            }
        }
        packed.forEach((number, members) -> files.add(new ConsumerPack(number, members)));
        return files;
    }
}
