package dev.natsbroker.broker.jetstream.blob;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SideBySide;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Which blob files a log has, how long it needs each, and what its next sync has to do. Guarded by {@link BlobFiles}. */
final class BlobUses implements BlobPlacement.Owner {
    private final Disk disk;
    private final Path directory;
    private final Map<Long, Blob> blobs = new TreeMap<>();

    /** The files that the next sync has to force, and those that it closes. */
    private final Set<Blob> awaited = new LinkedHashSet<>();

    private final Set<Blob> ended = new LinkedHashSet<>();
    private boolean hasNewNames;
    private long lastId;

    BlobUses(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    boolean isEmpty() {
        return blobs.isEmpty();
    }

    @Override
    public Blob create(long firstSequence) throws IOException {
        Path path;
        do {
            path = BlobFiles.path(directory, ++lastId);
        } while (disk.exists(path) && disk.list(directory).contains(path)); // if that is denied, all seem to exist
        Blob blob = new Blob(lastId, path, firstSequence, disk.open(path));
        blobs.put(lastId, blob);
        hasNewNames = true;
        return blob;
    }

    @Override
    public void ended(Blob blob) {
        ended.add(blob);
    }

    /** Records that the stub at {@code mark} refers to those of the pieces that have a place. */
    void use(long mark, List<Piece> pieces) {
        Blob previous = null;
        for (int i = 0; i < pieces.size(); i++) {
            Piece piece = pieces.get(i);
            if (piece.blob != null && !piece.blob.equals(previous)) {
                previous = piece.blob;
                previous.uses.merge(mark, piece.offset, Math::min);
                awaited.add(previous);
            }
        }
    }

    /** The same for a stub of an earlier run. */
    void found(long mark, Stub stub) {
        for (Stub.Reference reference : stub.references()) {
            Blob blob =
                    blobs.computeIfAbsent(reference.blob(), id -> new Blob(id, BlobFiles.path(directory, id), 0, null));
            blob.uses.merge(mark, reference.offset(), Math::min);
            blob.referencedTo = Math.max(blob.referencedTo, reference.offset() + reference.length());
            lastId = Math.max(lastId, reference.blob());
        }
    }

    void truncate(long mark) {
        blobs.values().forEach(blob -> blob.uses.tailMap(mark, true).clear());
    }

    List<SideBySide.Work> takeSyncs() {
        if (awaited.isEmpty() && ended.isEmpty()) {
            return List.of();
        }
        List<SideBySide.Work> works = new ArrayList<>();
        awaited.removeAll(ended);
        awaited.forEach(blob -> works.add(blob::force));
        ended.forEach(blob -> works.add(blob::close));
        if (hasNewNames) {
            works.add(() -> disk.syncDirectory(directory));
        }
        awaited.clear();
        ended.clear();
        hasNewNames = false;
        return works;
    }

    /** Oldest first. */
    List<Blob> usedAfter(long mark) {
        return blobs.values().stream().filter(blob -> blob.isUsedAfter(mark)).toList();
    }

    /** Forgets the files that are not used after {@code mark}, and returns them. */
    List<Blob> takeNeedless(long mark) {
        List<Blob> needless =
                blobs.values().stream().filter(blob -> !blob.isUsedAfter(mark)).toList();
        needless.forEach(blob -> blobs.remove(blob.id()));
        return needless;
    }

    List<Blob> takeAll() {
        awaited.clear();
        ended.clear();
        return takeNeedless(Long.MAX_VALUE);
    }

    /** The files that are used after {@code mark}, but only from an offset on; each with that offset. */
    Map<Blob, Integer> partlyUsedAfter(long mark) {
        Map<Blob, Integer> partly = new LinkedHashMap<>();
        for (Blob blob : usedAfter(mark)) {
            int needed = Collections.min(blob.uses.tailMap(mark, false).values());
            if (needed > blob.erasedTo) {
                partly.put(blob, needed);
            }
        }
        return partly;
    }
}
