package dev.natsbroker.broker.vitals;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Timers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What a store has {@linkplain Disk#discard discarded} and could not delete. Nothing of this is stored: a start discards it again. Thread-safe. */
public final class UndeletedFiles {

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Paths that are deleted in this order. */
    private record Deletion(Disk disk, List<Path> paths) {

        void run() throws IOException {
            for (Path path : paths) {
                Folders.remove(disk, path);
            }
        }

        boolean covers(Path path) {
            return paths.stream().anyMatch(path::startsWith);
        }

        boolean isBelow(Path folder) {
            return paths.stream().anyMatch(path -> path.startsWith(folder));
        }

        Deletion moved(Path from, Path to) {
            return new Deletion(
                    disk,
                    paths.stream()
                            .map(path -> path.startsWith(from) ? to.resolve(from.relativize(path)) : path)
                            .toList());
        }
    }

    private final Queue<Deletion> pending = new ConcurrentLinkedQueue<>();

    /** Keeps a repeated deletion from meeting a new file of the same name. */
    private final Object lock = new Object();

    private volatile @Nullable String error;
    private volatile boolean isRetrying;

    UndeletedFiles() {}

    /** A disk that leaves here what it cannot discard. */
    public Disk over(Disk disk) {
        return new DiscardingDisk(disk, this);
    }

    /** The oldest path that a repeated attempt has not deleted either, and why; null if there is none. */
    public @Nullable String error() {
        return error;
    }

    /** Tries again from now on; called on the thread of {@code timers}. */
    public void watch(Timers timers, Executor background, ServerLog log) {
        timers.after(RETRY_NANOS, () -> watch(timers, background, log));
        if (!isRetrying && (!pending.isEmpty() || error != null)) {
            isRetrying = true;
            background.execute(() -> {
                try {
                    report(retryAll(), log);
                } finally {
                    isRetrying = false;
                }
            });
        }
    }

    private @Nullable String retryAll() {
        String first = null;
        for (Deletion deletion : pending) {
            try {
                finish(deletion);
            } catch (IOException e) {
                first = first == null ? deletion.paths.get(0) + " (" + e + ')' : first;
            }
        }
        return first;
    }

    private void report(@Nullable String found, ServerLog log) {
        if (found != null && error == null) {
            log.warn("JetStream: cannot delete " + found + ", which may hold deleted or erased messages."
                    + " The server keeps trying; check its owner, permissions and attributes");
        }
        error = found;
    }

    private void finish(Deletion deletion) throws IOException {
        synchronized (lock) {
            if (pending.contains(deletion)) {
                deletion.run();
                pending.removeIf(deletion::equals);
            }
        }
    }

    void discard(Disk disk, List<Path> paths) {
        Deletion deletion = new Deletion(disk, paths);
        try {
            deletion.run();
        } catch (IOException e) {
            if (!pending.contains(deletion)) {
                pending.add(deletion);
            }
        }
    }

    /** Deletes what is in the way of a new file, or fails. */
    void free(Path path) throws IOException {
        for (Deletion deletion : pending) {
            if (deletion.covers(path)) {
                finish(deletion);
            }
        }
    }

    /** Renames a directory, and with it what is left in it. */
    void move(Disk disk, Path from, Path to) throws IOException {
        synchronized (lock) {
            disk.move(from, to);
            List<Deletion> moved =
                    pending.stream().filter(each -> each.isBelow(from)).toList();
            moved.forEach(each -> pending.add(each.moved(from, to)));
            pending.removeAll(moved);
        }
    }

    boolean covers(Path path) {
        return !pending.isEmpty() && pending.stream().anyMatch(each -> each.covers(path));
    }

    boolean hasAnyBelow(Path folder) {
        return !pending.isEmpty() && pending.stream().anyMatch(each -> each.isBelow(folder));
    }
}
