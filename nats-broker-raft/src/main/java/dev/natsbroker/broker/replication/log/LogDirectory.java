package dev.natsbroker.broker.replication.log;

import static java.util.Objects.requireNonNull;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.replication.EntryData;
import dev.natsbroker.broker.replication.LogPosition;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The directory of a replica's files.
 *
 * @param owner identifies the server and the group
 * @param segmentBytes the size at which a new segment is started
 * @param entryData keeps parts of the entries, in the same directory
 */
public record LogDirectory(Disk disk, Path path, String owner, int segmentBytes, EntryData entryData) {
    /** The directory of a log that stores its entries whole. */
    public LogDirectory(Disk disk, Path path, String owner, int segmentBytes) {
        this(disk, path, owner, segmentBytes, EntryData.NONE);
    }

    /** Whether the directory has never held a replica. */
    public boolean isUnused() throws IOException {
        return !hasLog() && !disk.exists(aside());
    }

    /** Whether a log exists, intact or damaged. */
    public boolean hasLog() throws IOException {
        return disk.exists(path.resolve(MemberFile.FILE))
                || !LogSegment.list(disk, path).isEmpty();
    }

    /** Where {@link #setAside} puts the files. */
    public Path aside() {
        return path.resolve("damaged");
    }

    /** Creates an empty log. */
    public void create(String incarnation) throws IOException {
        // On Windows, a path of a simulated disk must not gain a drive.
        createDurably(path.getRoot() == null ? path.toAbsolutePath() : path);
        try (SyncedMark synced = new SyncedMark(disk, path)) {
            synced.write(LogPosition.START.index());
            synced.force();
        }
        Generations.create(disk, path); // which also syncs the directory
        new MemberFile(owner, incarnation, new Vote(0, ""), LogBase.START).write(disk, path);
    }

    private void createDurably(Path directory) throws IOException {
        Path parent = requireNonNull(directory.getParent());
        if (!disk.exists(parent)) {
            createDurably(parent);
        }
        disk.createDirectories(directory);
        disk.syncDirectory(parent);
    }

    /** Moves the files aside, replacing any that were set aside earlier. */
    public void setAside() throws IOException {
        createDurably(aside());
        for (Path earlier : disk.list(aside())) {
            disk.delete(earlier);
        }
        for (Path file : disk.list(path)) {
            if (!disk.isDirectory(file)) {
                disk.move(file, aside().resolve(file.getFileName()));
            }
        }
        disk.syncDirectory(aside());
        disk.syncDirectory(path);
    }

    /**
     * Opens the log, discarding a torn tail that was never synced.
     *
     * @param indexMax later entries are dropped: after a failed sync the page cache may show what the disk does not have
     * @throws DamagedLogException if the files do not hold what was synced
     */
    public LogStore open(long indexMax) throws IOException {
        MemberFile note = MemberFile.read(disk, path);
        if (!note.owner().equals(owner)) {
            throw new DamagedLogException("the log in " + path + " belongs to " + note.owner() + ", not to " + owner);
        }
        entryData.close(); // an attempt that has failed may have left something
        LogScan scan = new LogScan(this, note.base());
        scan.run(indexMax);
        Generations generations = Generations.open(disk, path);
        LogSegments segments = new LogSegments(this, scan.segments());
        try {
            segments.continueAt(scan.logIndex().last().index() + 1);
            return new LogStore(this, note, scan.logIndex(), segments, new SyncedMark(disk, path), generations);
        } catch (IOException e) {
            generations.close();
            segments.close();
            throw e;
        }
    }
}
