package dev.natsbroker.broker.replication.log;

import static java.util.Objects.requireNonNull;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The file {@code generations}, used to detect a replica that was rolled back to an old copy. A replica increments its generation while it
 * participates, and the other members remember it. A generation is durable before it is announced, so no crash leaves it lower than they
 * remember. Thread-safe; {@link LogStore} serializes writes.
 */
public final class Generations {
    private static final String FILE = "generations";

    /** This many members fit into one sector, which a disk writes atomically. */
    private static final int MEMBERS_MAX = 30;

    private final DiskFile file;

    /**
     * Keyed by the hash of the member id, least recently updated first. On a hash collision, one member would rejoin with a new id.
     * Copy-on-write.
     */
    private final AtomicReference<Map<Integer, Long>> others;

    private volatile long own;

    private Generations(DiskFile file, long own, Map<Integer, Long> others) {
        this.file = file;
        this.own = own;
        this.others = new AtomicReference<>(others);
    }

    static void create(Disk disk, Path directory) throws IOException {
        CheckedFile.replace(disk, directory.resolve(FILE), encode(0, Map.of()));
    }

    /** A missing file counts as the oldest copy there can be. */
    static Generations open(Disk disk, Path directory) throws IOException {
        Path path = directory.resolve(FILE);
        if (!disk.exists(path)) {
            create(disk, directory);
        }
        ByteBuffer bytes = CheckedFile.read(disk, path);
        long own = bytes.getLong();
        Map<Integer, Long> others = new LinkedHashMap<>();
        for (int left = bytes.getInt(); left > 0; left--) {
            others.put(bytes.getInt(), bytes.getLong());
        }
        // After a kill or a failed sync the page cache may show a generation that the disk does not have.
        try (DiskFile file = disk.openExisting(path)) {
            CheckedFile.write(file, encode(own, others));
            file.force();
        }
        return new Generations(disk.openExisting(path), own, others);
    }

    /** The durable generation of this replica. */
    public long own() {
        return own;
    }

    /** The highest generation received from {@code member}, or 0. */
    public long of(String member) {
        return others().getOrDefault(member.hashCode(), 0L);
    }

    private Map<Integer, Long> others() {
        return requireNonNull(others.get());
    }

    /** Records the generation of another member in memory, and returns whether it has changed. */
    public boolean heard(String member, long generation) {
        if (generation <= of(member)) {
            return false;
        }
        others.updateAndGet(before -> {
            Map<Integer, Long> after = without(before, member);
            if (after.size() == MEMBERS_MAX) {
                after.remove(after.keySet().iterator().next());
            }
            after.put(member.hashCode(), Math.max(generation, before.getOrDefault(member.hashCode(), 0L)));
            return after;
        });
        return true;
    }

    /** Discards the generation of {@code member}, so that a lower one is accepted. */
    public void forget(String member) {
        others.updateAndGet(before -> without(before, member));
    }

    private static Map<Integer, Long> without(Map<Integer, Long> generations, String member) {
        Map<Integer, Long> rest = new LinkedHashMap<>(generations);
        rest.remove(member.hashCode());
        return rest;
    }

    /** Not synced: losing a received generation only weakens the check, and {@link #advance} syncs the file later. */
    void save() throws IOException {
        CheckedFile.write(file, encode(own, others()));
    }

    void advance() throws IOException {
        long next = own + 1;
        CheckedFile.write(file, encode(next, others()));
        file.force();
        own = next;
    }

    void close() throws IOException {
        file.close();
    }

    /** The length is fixed, so that the file can be overwritten in place even on a full disk. */
    private static ByteBuffer encode(long own, Map<Integer, Long> others) {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + MEMBERS_MAX * (Integer.BYTES + Long.BYTES));
        bytes.putLong(own).putInt(others.size());
        others.forEach((member, generation) -> bytes.putInt(member).putLong(generation));
        return bytes.clear();
    }
}
