package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.disk.SideBySide;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A file that only reserves disk space. When the disk is full it is deleted, so that a checkpoint can be written, which frees the space of
 * deleted messages. While it is missing, all writes that can be rejected are. Shared by all lanes of a store.
 *
 * <p>Thread-safe. The lanes take turns with the file and with its space, which is enough for one checkpoint at a time; a turn blocks on disk I/O.
 */
public final class SpaceReserve {
    private static final int CHUNK_BYTES = 64 << 10;

    /** The content is random, and repeats only beyond a record of ZFS or btrfs, because they would compress zeros to nothing. */
    private static final int NOISE_BYTES = 4 * CHUNK_BYTES;

    private final Disk disk;
    private final Path path;
    private final long bytes;
    private final Object turn = new Object();
    private volatile boolean missing;
    private volatile @Nullable IOException writeError;

    /** Whether a lane has announced the deletion, and it has not happened yet. */
    private volatile boolean isDeletionDue;

    /** Creates a reserve of {@code bytes}; call {@link #giveUp} or {@link #restore} before it is used. */
    public SpaceReserve(Disk disk, Path path, long bytes) {
        this.disk = disk;
        this.path = path;
        this.bytes = bytes;
    }

    /** Whether it was deleted, and there has been no space for it since. */
    public boolean isMissing() {
        return missing;
    }

    /** Records why a write of any lane has been refused. */
    void refused(IOException cause) {
        writeError = cause instanceof DiskFullException full && full.isDeviceFull() ? null : cause;
    }

    /** The latest such cause; null if the device was full. */
    @Nullable
    IOException writeError() {
        return writeError;
    }

    /** Marks the file as about to be deleted; returns whether it exists. */
    boolean announceGivingUp() {
        boolean wasThere = !missing;
        if (wasThere) {
            isDeletionDue = true;
        }
        missing = true;
        return wasThere;
    }

    /**
     * Deletes the file.
     *
     * @throws IOException if the disk fails
     */
    public void giveUp() throws IOException {
        synchronized (turn) {
            missing = true;
            isDeletionDue = false;
            disk.delete(path);
        }
    }

    /** Runs a part of a checkpoint on a full disk while no other lane does, and after a deletion that any lane has announced. */
    void useInTurn(SideBySide.Work work) throws IOException {
        synchronized (turn) {
            if (isDeletionDue) {
                giveUp();
            }
            work.run();
        }
    }

    /**
     * Creates the file if there is space for it.
     *
     * @return whether it exists now
     */
    public boolean restore() {
        synchronized (turn) {
            try {
                if (missing || !disk.exists(path)) {
                    write();
                    missing = false;
                }
            } catch (IOException e) {
                refused(e);
                missing = true;
                deleteRest();
            }
        }
        return !missing;
    }

    private void write() throws IOException {
        byte[] noise = new byte[(int) Math.min(bytes, NOISE_BYTES)];
        new SplittableRandom(1).nextBytes(noise);
        try (DiskFile file = disk.open(path)) {
            for (long at = 0; at < bytes; at += CHUNK_BYTES) {
                file.write(
                        ByteBuffer.wrap(noise, (int) (at % NOISE_BYTES), (int) Math.min(CHUNK_BYTES, bytes - at)), at);
            }
        }
    }

    private void deleteRest() {
        try {
            disk.delete(path);
        } catch (IOException e) {
            missing = true; // retried later
        }
    }
}
