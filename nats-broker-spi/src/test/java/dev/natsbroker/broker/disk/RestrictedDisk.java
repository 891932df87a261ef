package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A disk without what Windows lacks: it has no direct I/O and no boot id, and refuses to replace or delete an open file and to rename a
 * folder with one. An open file itself can be renamed, as Windows allows for the files of a {@code FileChannel}. Thread-safe.
 */
public final class RestrictedDisk extends ForwardingDisk {
    private final Set<OpenFile> openFiles = ConcurrentHashMap.newKeySet();
    private final Queue<IOException> rejections = new ConcurrentLinkedQueue<>();

    /** Puts the restrictions on {@code disk}. */
    public RestrictedDisk(Disk disk) {
        super(disk);
    }

    /** All that was refused, also where the caller has carried on. */
    public List<IOException> rejections() {
        return List.copyOf(rejections);
    }

    /** The files that are open now. */
    public List<Path> openFiles() {
        return openFiles.stream().map(file -> file.path).toList();
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        return track(path, disk.open(path));
    }

    @Override
    public DiskFile openExisting(Path path) throws IOException {
        return track(path, disk.openExisting(path));
    }

    @Override
    public byte[] read(Path path) throws IOException {
        return openAndRead(path);
    }

    @Override
    public @Nullable DiskFile openUncached(Path path, int pageBytes) {
        return null;
    }

    @Override
    public boolean link(Path existing, Path path) {
        return false;
    }

    @Override
    public String bootId() {
        return "";
    }

    @Override
    public void deleteInSteps(Path path) throws IOException {
        delete(path);
    }

    @Override
    public void discard(Path... paths) throws IOException {
        for (Path path : paths) {
            Folders.remove(this, path);
        }
    }

    private DiskFile track(Path path, DiskFile file) {
        OpenFile open = new OpenFile(path, file);
        openFiles.add(open);
        return open;
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        rejectIfOpen("replace", to, to::equals);
        rejectIfOpen("rename", from, open -> open.startsWith(from) && !open.equals(from));
        disk.move(from, to);
        openFiles.stream().filter(file -> file.path.equals(from)).forEach(file -> file.path = to);
    }

    @Override
    public void delete(Path path) throws IOException {
        rejectIfOpen("delete", path, path::equals);
        disk.delete(path);
    }

    private void rejectIfOpen(String action, Path path, Predicate<Path> isInTheWay) throws IOException {
        for (OpenFile file : openFiles) {
            if (isInTheWay.test(file.path)) {
                IOException rejection = new AccessDeniedException(
                        path.toString(), null, "cannot " + action + " it while " + file.path + " is open");
                rejection.initCause(file.opening);
                rejections.add(rejection);
                throw rejection;
            }
        }
    }

    @Override
    public void syncDirectory(Path directory) {
        // What the system's disk does where a folder cannot be synced.
    }

    private final class OpenFile extends ForwardingFile {
        private final Throwable opening = new Throwable("opened here");
        private volatile Path path;

        OpenFile(Path path, DiskFile file) {
            super(file);
            this.path = path;
        }

        @Override
        public void close() throws IOException {
            file.close();
            openFiles.remove(this);
        }
    }
}
