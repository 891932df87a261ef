package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;

/**
 * JetStream's storage limits, with the automatic ones resolved: the messages that fit into the JVM's heap, and three quarters of the disk space
 * that is free or holds this store, so that a restart does not change the limit.
 *
 * @param memoryBytes bytes in memory
 * @param fileBytes bytes in files
 */
public record StoreSizes(long memoryBytes, long fileBytes) {
    /** Used if the size of the disk is unknown. */
    private static final long FILE_FALLBACK = 1L << 40;

    public static StoreSizes of(JetStreamOptions options, StoreRoot root, MessageHeap heap) {
        return new StoreSizes(
                options.maxMemoryBytes() == JetStreamOptions.AUTOMATIC ? heap.max() : options.maxMemoryBytes(),
                options.maxFileBytes() == JetStreamOptions.AUTOMATIC ? fileBytes(root) : options.maxFileBytes());
    }

    /** Warns if the memory limit exceeds what the heap can hold. */
    public void warnIfBeyond(MessageHeap heap, ServerLog log) {
        if (memoryBytes > heap.max()) {
            log.warn(
                    "JetStream: max_memory_store allows " + StartReport.size(memoryBytes)
                            + " but the Java heap holds " + StartReport.size(heap.max())
                            + " of messages: beyond that they are rejected. Give the JVM a larger heap (-Xmx) or lower the limit");
        }
    }

    private static long fileBytes(StoreRoot root) {
        try {
            return threeQuarters(root.usableBytes() + root.ownFiles().bytes());
        } catch (IOException e) {
            return FILE_FALLBACK;
        }
    }

    private static long threeQuarters(long bytes) {
        return bytes / 4 * 3;
    }
}
