package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.LogSource;
import dev.natsbroker.broker.jetstream.journal.SyncExecutor;
import dev.natsbroker.broker.jetstream.journal.SyncThread;
import dev.natsbroker.broker.jetstream.store.file.FileStoreOptions;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * How files are laid out, and who waits for the device. Simulations put small files and stepped executors here.
 *
 * @param journal the sizes of the journals; the options of JetStream say when they are forced
 * @param files the sizes of the streams' files
 * @param sync waits for forces
 * @param background reads, makes and deletes files
 * @param logs may replace the journals by other logs
 * @param release ends both executors after the tasks that they were given
 */
public record StorageParts(
        JournalOptions journal,
        FileStoreOptions files,
        SyncExecutor sync,
        Executor background,
        UnaryOperator<LogSource> logs,
        Runnable release) {
    /** They wait for the device most of the time, which serves many at once as fast as one. */
    private static final int FILE_THREADS = 32;

    private static final int IDLE_SECONDS = 10;

    /** The usual sizes, with threads of their own. */
    public static StorageParts standard() {
        ThreadPoolExecutor background = new ThreadPoolExecutor(
                FILE_THREADS, FILE_THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "nats-js-files");
                    thread.setDaemon(true);
                    return thread;
                });
        background.allowCoreThreadTimeOut(true);
        SyncThread sync = new SyncThread("nats-js-sync", background);
        return new StorageParts(
                JournalOptions.DEFAULTS, FileStoreOptions.DEFAULT, sync, background, UnaryOperator.identity(), () -> {
                    sync.close();
                    background.shutdown();
                });
    }
}
