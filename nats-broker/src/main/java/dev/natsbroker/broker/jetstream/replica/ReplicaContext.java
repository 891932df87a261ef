package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.blob.BlobOptions;
import dev.natsbroker.broker.jetstream.peer.Calls;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.ReadAheadMemory;
import dev.natsbroker.broker.replication.Consensus;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * The dependencies shared by the replicas of a server. Thread-safe.
 *
 * @param self the name of this server
 * @param consensus opens the logs
 * @param calls reaches the other servers
 * @param livePeers their latest heartbeats
 * @param clusterClock the clock for timeouts between servers
 * @param clock the broker's clock
 * @param disk the file layer
 * @param background runs blocking disk I/O
 * @param checkpointBytes the log bytes after which a checkpoint is written
 * @param budgets what limits the replicas together
 * @param readAhead the memory for pages that are fetched from distant servers
 * @param blobOptions which records of a log go to blob files
 * @param log the operational log
 */
public record ReplicaContext(
        String self,
        Consensus consensus,
        Calls calls,
        LivePeers livePeers,
        ClusterClock clusterClock,
        BrokerClock clock,
        Disk disk,
        Executor background,
        long checkpointBytes,
        ReplicaBudgets budgets,
        ReadAheadMemory readAhead,
        BlobOptions blobOptions,
        ServerLog log) {
    /** Blocking disk I/O with a result. */
    @FunctionalInterface
    public interface Reading<T> {
        /** Does the work. */
        T run() throws IOException;
    }

    /** The blob files of the log in {@code directory}. */
    BlobFiles blobsIn(Path directory) {
        return new BlobFiles(disk, directory, blobOptions, background);
    }

    /** Does {@code work} in the background; the future completes on {@code owner}. */
    public <T> CompletableFuture<T> read(Executor owner, Reading<T> work) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return work.run();
                            } catch (IOException e) {
                                throw new CompletionException(e);
                            }
                        },
                        background)
                .whenCompleteAsync((result, failure) -> {}, owner);
    }

    /** Runs {@code work} like {@link #read}, without a result. */
    public CompletableFuture<Void> write(Executor owner, SideBySide.Work work) {
        return read(owner, () -> {
                    work.run();
                    return true;
                })
                .thenAccept(done -> {});
    }
}
