package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.BlobName;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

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
        if (!segment.indexed() || !link(file, newFile, segment.length())) {
            if (segment.compressed()) {
                copyCompressed(file, newFile);
            } else {
                copy(file, newFile, segment.length());
            }
        }
        Path index = from.index(segment.first(), segment.generation());
        Path newIndex = to.index(segment.first(), segment.generation());
        if (segment.indexed() && disk.exists(index) && !disk.link(index, newIndex)) {
            FileFrame.writeCopy(disk, newIndex, disk.read(index));
        }
    }

    /** Returns false if the file system has no hard links. */
    private boolean link(Path file, Path newFile, int length) throws IOException {
        if (!disk.link(file, newFile)) {
            return false;
        }
        try (SegmentFile source = SegmentFile.openExisting(disk, file)) {
            for (BlobName blob : source.blobs(length).keySet()) {
                linkIfPresent(blob.in(from.messages()));
            }
        }
        for (Path companion : StreamFiles.companionsOf(file)) {
            linkIfPresent(companion);
        }
        if (!disk.exists(file)) {
            throw new NoSuchFileException(file.toString(), null, "removed while it was linked");
        }
        return true;
    }

    /** Two segments may share a blob file, and link it at the same time. */
    private void linkIfPresent(Path file) throws IOException {
        Path newFile = to.messages().resolve(Objects.requireNonNull(file.getFileName()));
        if (disk.exists(file) && !disk.link(file, newFile) && !disk.exists(newFile)) {
            throw new IOException("Cannot link " + file + " as " + newFile);
        }
    }

    private void copyCompressed(Path file, Path newFile) throws IOException {
        try (DiskFile target = disk.open(newFile)) {
            target.write(ByteBuffer.wrap(disk.read(file)), 0);
            target.force();
        }
    }

    private void copy(Path file, Path newFile, int length) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(Math.min(length, COPY_BYTES));
        try (SegmentFile source = SegmentFile.openExisting(disk, file);
                DiskFile target = disk.open(newFile)) {
            for (int at = 0; at < length; at += COPY_BYTES) {
                piece.clear().limit(Math.min(length - at, COPY_BYTES));
                source.read(piece, at);
                target.write(piece.flip(), at);
            }
            if (!source.holds(length)) {
                throw new IOException(file + " has less than the " + length + " bytes that were written to it");
            }
            target.force();
        }
    }
}
