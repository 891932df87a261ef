package dev.natsbroker.broker.link;

import io.netty.util.AttributeKey;
import java.util.concurrent.TimeUnit;

/**
 * The adaptive read size of a connection. The kernel needs less time for a few large reads and writes than for many small ones. But the other
 * connections of the loop wait while a read is processed, and a publisher can only be paused between two reads. So reads grow only while they
 * are processed quickly and their receivers keep up. Owned by the connection's event loop.
 */
public final class ReadSize {
    /** The channel attribute that holds the read size, if it is adaptive. */
    public static final AttributeKey<ReadSize> KEY = AttributeKey.valueOf(ReadSize.class, "size");

    /** A larger read would not stay in the CPU cache until it is written. */
    static final int BYTES_MAX = 512 << 10;

    private static final long SERVING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    private int bytes = LoopContext.READ_SIZE;

    /** The limit for the next read. */
    public int bytes() {
        return bytes;
    }

    /** Records that a read of {@code length} bytes was processed in {@code nanos}. */
    void served(int length, long nanos, boolean receiversKeepUp) {
        if (!receiversKeepUp) {
            bytes = LoopContext.READ_SIZE;
        } else if (nanos > SERVING_NANOS_MAX) {
            bytes = Math.max(bytes / 2, LoopContext.READ_SIZE);
        } else if (length == bytes && 2 * nanos <= SERVING_NANOS_MAX) {
            bytes = Math.min(2 * bytes, BYTES_MAX);
        }
    }
}
