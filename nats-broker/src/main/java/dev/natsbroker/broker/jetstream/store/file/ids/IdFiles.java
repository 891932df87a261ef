package dev.natsbroker.broker.jetstream.store.file.ids;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.store.DedupeTable;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles.PartName;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the files of a stream's message ids. Entries are numbered consecutively; each range of numbers (a part) is one {@link IdPart}, rewritten
 * under the number of a checkpoint as long as it grows, and removed when all its ids have expired. Owned by the stream's lane.
 */
final class IdFiles {

    private final StoreContext context;

    /** Parts that have a file, with the checkpoint in its name. */
    private final TreeMap<Long, Long> parts = new TreeMap<>();

    /** Files that were written ahead of their checkpoint, which has to sync them. */
    private final Set<Path> unsynced = new TreeSet<>();

    private final List<Path> superseded = new ArrayList<>();

    IdFiles(StoreContext context) {
        this.context = context;
    }

    /**
     * Finds what checkpoint {@code number} and those before it have written, and deletes the other files.
     *
     * @param present the files in the message directory
     * @param number the last checkpoint, or {@link Long#MAX_VALUE} if unknown, in which case the newest files are used
     * @return the highest number of a checkpoint that has left files
     */
    long find(List<Path> present, long number) throws IOException {
        List<PartName> found = present.stream()
                .map(StreamFiles::idsName)
                .filter(Objects::nonNull)
                .toList();
        found.stream()
                .filter(name -> name.checkpoint() <= number)
                .forEach(name -> parts.merge(name.part(), name.checkpoint(), Math::max));
        for (PartName name : found) {
            Path path = context.files().ids(name.part(), name.checkpoint());
            if (name.checkpoint() > number) {
                context.disk().delete(path);
            } else if (!Long.valueOf(name.checkpoint()).equals(parts.get(name.part()))) {
                context.disk().discard(path);
            }
        }
        if (found.size() > parts.size()) {
            context.disk()
                    .syncDirectory(context.files()
                            .messages()); // a later checkpoint of the same number must not find them again
        }
        return found.stream().mapToLong(PartName::checkpoint).max().orElse(0);
    }

    /** The oldest part that has a file; {@link Long#MAX_VALUE} if there is none. */
    long firstPart() {
        return parts.isEmpty() ? Long.MAX_VALUE : parts.firstKey();
    }

    boolean has(long part) {
        return parts.containsKey(part);
    }

    /** The files from a part on, oldest first. */
    List<Path> pathsFrom(long part) {
        return parts.tailMap(part).keySet().stream().map(this::pathOf).toList();
    }

    Path pathOf(long part) {
        return context.files().ids(part, Objects.requireNonNull(parts.get(part)));
    }

    IdPart read(Path path) throws IOException {
        return IdPart.read(context.disk(), path, context.asset());
    }

    /** Assigns a part its file of a checkpoint, and returns that. */
    Path assign(long part, long checkpoint) {
        Long before = parts.put(part, checkpoint);
        if (before != null && before != checkpoint) {
            superseded.add(context.files().ids(part, before));
        }
        return pathOf(part);
    }

    /** Writes a complete part without a sync, so that it can leave the memory. A recovery ignores the file until the checkpoint is written. */
    void writeAhead(long part, long checkpoint, DedupeTable.Entries entries) throws IOException {
        Path path = context.files().ids(part, checkpoint);
        try {
            FileFrame.writeCopy(context.disk(), path, IdPart.encode(context.asset(), entries));
        } catch (DiskFullException e) {
            context.disk().delete(path);
            throw e;
        }
        assign(part, checkpoint);
        unsynced.add(path);
    }

    /** Drops all parts but those from {@code first} to {@code last}, and adds the files that are no longer needed to {@code obsolete}. */
    void retain(long first, long last, List<Path> obsolete) {
        List<Long> gone = parts.keySet().stream()
                .filter(part -> part < first || part > last)
                .toList();
        gone.forEach(part -> obsolete.add(pathOf(part)));
        gone.forEach(parts::remove);
        obsolete.addAll(superseded);
        superseded.clear();
    }

    /** Returns and clears the files that still need a sync. That includes obsolete ones: a crash before their deletion leaves them to be read. */
    List<Path> takeUnsynced() {
        List<Path> taken = List.copyOf(unsynced);
        unsynced.clear();
        return taken;
    }

    void giveBack(Collection<Path> notSynced) {
        unsynced.addAll(notSynced);
    }
}
