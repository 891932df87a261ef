package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Gives a second store on the same disk the segments of another: by hard links where they are final, and by copies otherwise. Blocks on disk
 * I/O.
 */
record SegmentLinks(Disk disk, StreamFiles from, StreamFiles to) {

    private static final int COPY_BYTES = 1 << 20;

    /** A segment without an index is copied: opening its store would truncate it to its last checkpoint. */
    void write(SegmentEntry segment) throws IOException {
        Path file = from.segment(segment.first(), segment.generation());
        Path newFile = to.segment(segment.first(), segment.generation());
        if (!segment.indexed() || !disk.link(file, newFile)) {
            copy(file, newFile, segment.length());
        }
        Path index = from.index(segment.first(), segment.generation());
        Path newIndex = to.index(segment.first(), segment.generation());
        if (segment.indexed() && disk.exists(index) && !disk.link(index, newIndex)) {
            FileFrame.writeCopy(disk, newIndex, disk.read(index));
        }
    }

    private void copy(Path file, Path newFile, int length) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(Math.min(length, COPY_BYTES));
        try (DiskFile source = disk.openExisting(file);
                DiskFile target = disk.open(newFile)) {
            for (int at = 0; at < length; at += piece.limit()) {
                piece.clear().limit(Math.min(length - at, COPY_BYTES));
                if (source.read(piece, at) < piece.limit()) {
                    throw new IOException(file + " has less than the " + length + " bytes that were written to it");
                }
                target.write(piece.flip(), at);
            }
            target.force();
        }
    }
}
