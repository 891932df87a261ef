package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.LogSource;
import dev.natsbroker.broker.jetstream.journal.SyncExecutor;
import dev.natsbroker.broker.jetstream.journal.SyncThreads;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * The file layout and the executors for disk I/O. Simulations substitute small files and stepped executors.
 *
 * @param journal the sizes of the journals; the options of JetStream say when they are synced
 * @param files the sizes of the streams' files
 * @param compressesSegments whether streams with compression compress their sealed segments, instead of each payload
 * @param sync runs the fsync calls of the lane with a number
 * @param background reads, creates and deletes files
 * @param logs may replace the journals by other logs
 * @param secrets draws the secrets that streams store, on any thread; not the broker's random source, which an application may have seeded
 * @param release shuts the executors down after their pending tasks
 */
public record StorageParts(
        JournalOptions journal,
        FileStoreOptions files,
        boolean compressesSegments,
        IntFunction<SyncExecutor> sync,
        Executor background,
        UnaryOperator<LogSource> logs,
        RandomGenerator secrets,
        Runnable release) {
    /** These threads mostly wait for the disk, which serves many concurrent requests as fast as one. */
    private static final int FILE_THREADS = 32;

    private static final int IDLE_SECONDS = 10;

    /** The usual sizes, with threads of their own. */
    public static StorageParts standard(boolean compressesSegments) {
        ThreadPoolExecutor background = new ThreadPoolExecutor(
                FILE_THREADS, FILE_THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "nats-js-files");
                    thread.setDaemon(true);
                    return thread;
                });
        background.allowCoreThreadTimeOut(true);
        SyncThreads sync = new SyncThreads(background);
        return new StorageParts(
                JournalOptions.DEFAULTS,
                FileStoreOptions.DEFAULT,
                compressesSegments,
                sync::ofLane,
                background,
                UnaryOperator.identity(),
                new SecureRandom(),
                () -> {
                    sync.close();
                    background.shutdown();
                });
    }
}
