package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.disk.LostWritesException;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes one sorted run in the background, from a memtable or from other runs. Thread-safe. Whoever needs the result runs the job if no other
 * thread has started it, so waiting for it never depends on a free thread.
 */
final class RunJob {

    private final RunFiles files;
    private final long id;
    private final AtomicReference<@Nullable Callable<RunInfo>> unstarted;
    private final CompletableFuture<RunInfo> result = new CompletableFuture<>();
    private volatile boolean isCanceled;

    /** @param keeps selects the entries that are written */
    RunJob(RunFiles files, long id, Supplier<KeyCursor> source, Predicate<KeyCursor> keeps) {
        this.files = files;
        this.id = id;
        this.unstarted = new AtomicReference<>(() -> write(source, keeps));
    }

    long id() {
        return id;
    }

    RunJob startOn(Executor background) {
        try {
            background.execute(this::run);
        } catch (RejectedExecutionException e) {
            // the server is stopping: the last checkpoint runs the job
        }
        return this;
    }

    private void run() {
        Callable<RunInfo> work = unstarted.getAndSet(null);
        try {
            if (work != null) {
                result.complete(work.call());
            }
        } catch (Exception | Error e) {
            result.completeExceptionally(e);
        }
    }

    boolean isDone() {
        return result.isDone();
    }

    /** Blocks until the run is written and synced. After a failure there is no file. */
    RunInfo await() throws IOException {
        run();
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException cause
                    ? cause
                    : new IOException("Cannot write " + files.run(id), e.getCause());
        }
    }

    /** Stops the job, and returns once it touches no more files. */
    void cancel() {
        isCanceled = true;
        try {
            await();
        } catch (IOException e) {
            // the result is no longer needed
        }
    }

    private RunInfo write(Supplier<KeyCursor> source, Predicate<KeyCursor> keeps) throws IOException {
        ensureWanted();
        files.disk().createDirectories(files.directory());
        files.disk().delete(files.run(id));
        try (DiskFile file = files.disk().open(files.run(id))) {
            RunWriter writer = new RunWriter(files, id, file);
            KeyCursor entries = source.get();
            for (boolean more = entries.first(); more; more = entries.next()) {
                ensureWanted();
                if (keeps.test(entries)) {
                    writer.add(entries);
                }
            }
            return writer.finish();
        } catch (IOException e) {
            files.disk().delete(files.run(id));
            throw e instanceof LostWritesException lost && lost.isLackOfRoom()
                    ? new DiskFullException("No space to write " + files.run(id), e)
                    : e;
        }
    }

    private void ensureWanted() throws IOException {
        if (isCanceled) {
            throw new IOException("Writing " + files.run(id) + " was canceled");
        }
    }
}
