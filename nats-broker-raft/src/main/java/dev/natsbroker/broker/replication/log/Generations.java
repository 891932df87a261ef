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
 * The file {@code generations}, which tells a replica from an old copy of it. A replica counts its generation up while it takes part, and the
 * other members remember it. A generation is durable before anybody hears of it, so no crash leaves it lower than they remember.
 * Thread-safe; {@link LogStore} lets one thread at a time write.
 */
public final class Generations {
    private static final String FILE = "generations";

    /** They fit into one sector, which a device writes whole or not at all. */
    private static final int MEMBERS_MAX = 30;

    private final DiskFile file;

    /**
     * By the hash of a member's id; the one whose news is oldest comes first. If two ids ever shared a hash, one member would join again with
     * a new id. A change replaces the map.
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
        // After a kill or a failed sync the page cache may show a generation that the device does not have.
        try (DiskFile file = disk.openExisting(path)) {
            CheckedFile.write(file, encode(own, others));
            file.force();
        }
        return new Generations(disk.openExisting(path), own, others);
    }

    /** The generation of this replica that the device has. */
    public long own() {
        return own;
    }

    /** The highest generation that {@code member} was heard to have, or 0. */
    public long of(String member) {
        return others().getOrDefault(member.hashCode(), 0L);
    }

    private Map<Integer, Long> others() {
        return requireNonNull(others.get());
    }

    /** Notes the generation of another member in memory, and returns whether it is news. */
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

    /** Makes room for a lower generation of {@code member}. */
    public void forget(String member) {
        others.updateAndGet(before -> without(before, member));
    }

    private static Map<Integer, Long> without(Map<Integer, Long> generations, String member) {
        Map<Integer, Long> rest = new LinkedHashMap<>(generations);
        rest.remove(member.hashCode());
        return rest;
    }

    /** Not forced: to forget what was heard only weakens the check, and {@link #advance} forces it later. */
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

    /** Always of one length, so that it is written in place, on a full disk too. */
    private static ByteBuffer encode(long own, Map<Integer, Long> others) {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + MEMBERS_MAX * (Integer.BYTES + Long.BYTES));
        bytes.putLong(own).putInt(others.size());
        others.forEach((member, generation) -> bytes.putInt(member).putLong(generation));
        return bytes.clear();
    }
}
