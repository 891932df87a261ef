package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.store.file.format.StoreNames;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignFolder;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.jetstream.takeover.format.TakeoverException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a takeover stores. Blocks on disk I/O.
 *
 * <pre>
 * .takeover/streams/ACCOUNT/STREAM/fingerprint   of nats-server's files when they were read
 *                                  staged/       the converted stream, until it moves into the store
 *                                  taken         the conversion is complete, and is never repeated
 *                                  damaged       some of the stream was unreadable
 *           cluster/plan                         which member converts which stream
 *           detects-rollback                     the marker in .snap-staging was written
 * </pre>
 */
final class TakeoverFiles {
    private final Disk disk;
    private final Path directory;
    private final Disk plainDisk;
    private final Path staging;

    /** @param plainDisk the file layer without this server's encryption, for nats-server's {@code dataDirectory} */
    TakeoverFiles(Disk disk, Path root, Disk plainDisk, Path dataDirectory) {
        this.disk = disk;
        this.directory = root.resolve(".takeover");
        this.plainDisk = plainDisk;
        this.staging = dataDirectory.resolve(".snap-staging");
    }

    boolean hasBegun(boolean inCluster) {
        return disk.isDirectory(cluster()) ? inCluster : !inCluster && disk.isDirectory(directory);
    }

    void begin(boolean inCluster) throws IOException {
        Folders.make(disk, inCluster ? cluster() : directory);
    }

    Path staged(ForeignFolder stream) {
        return folderOf(stream).resolve("staged");
    }

    boolean isStaged(ForeignFolder stream) {
        return disk.isDirectory(staged(stream));
    }

    long stagedBytes(ForeignFolder stream) throws IOException {
        long bytes = 0;
        for (Path path : Folders.files(disk, staged(stream))) {
            try (DiskFile file = disk.openExisting(path)) {
                bytes += file.size();
            }
        }
        return bytes;
    }

    /** Whether nats-server has written to the stream since {@link #prepare}. */
    boolean hasChanged(ForeignFolder stream) throws IOException {
        Path file = folderOf(stream).resolve("fingerprint");
        return disk.exists(file) && !Arrays.equals(disk.read(file), fingerprintOf(stream));
    }

    /** Records the state of nats-server's files, and discards what was converted from another state. */
    void prepare(ForeignFolder stream) throws IOException {
        Path file = folderOf(stream).resolve("fingerprint");
        if (!disk.exists(file) || hasChanged(stream)) {
            Folders.make(disk, folderOf(stream));
            Folders.remove(disk, staged(stream));
            disk.syncDirectory(folderOf(stream));
            write(file, ByteBuffer.wrap(fingerprintOf(stream)));
        }
    }

    private static byte[] fingerprintOf(ForeignFolder stream) throws IOException {
        return ForeignStream.fingerprintOf(stream).getBytes(StandardCharsets.US_ASCII);
    }

    boolean isTaken(ForeignFolder stream) {
        return disk.exists(folderOf(stream).resolve("taken"));
    }

    void markTaken(ForeignFolder stream) throws IOException {
        write(folderOf(stream).resolve("taken"), ByteBuffer.allocate(0));
    }

    boolean isDamaged(ForeignFolder stream) {
        return disk.exists(folderOf(stream).resolve("damaged"));
    }

    void markDamaged(ForeignFolder stream) throws IOException {
        write(folderOf(stream).resolve("damaged"), ByteBuffer.allocate(0));
    }

    /**
     * Whether nats-server has run since the takeover, whatever it has changed: it deletes {@code .snap-staging} at each start. Its streams cannot
     * tell, because one that it has deleted looks like one that the operator has.
     */
    boolean isRolledBack() {
        return disk.exists(detectsRollback()) && !plainDisk.exists(staging.resolve("taken-over"));
    }

    void detectRollback() throws IOException {
        if (!disk.exists(detectsRollback())) {
            Folders.make(plainDisk, staging);
            SmallFiles.replaceDurably(plainDisk, staging.resolve("taken-over"), ".tmp", ByteBuffer.allocate(0));
            write(detectsRollback(), ByteBuffer.allocate(0));
        }
    }

    void stopDetectingRollback() throws IOException {
        if (disk.exists(detectsRollback())) {
            disk.delete(detectsRollback());
            disk.syncDirectory(directory);
            Folders.remove(plainDisk, staging);
        }
    }

    private Path detectsRollback() {
        return directory.resolve("detects-rollback");
    }

    /** Syncs what a killed process may have left unsynced, before anything is built on it. */
    void sync() throws IOException {
        Folders.sync(disk, directory);
    }

    boolean hasPlan() {
        return disk.exists(plan());
    }

    @Nullable
    TakeoverPlan readPlan() throws IOException {
        if (!hasPlan()) {
            return null;
        }
        ByteBuffer content = SmallFiles.readVerified(disk, plan(), Disk.READ_BYTES_MAX);
        if (content == null) {
            throw new TakeoverException(plan() + " is damaged: delete it, and this server fetches it from the others");
        }
        return Codec.decode(content, TakeoverPlan.class);
    }

    void writePlan(TakeoverPlan plan) throws IOException {
        write(plan(), SmallFiles.withChecksum(ByteBuffer.wrap(Codec.encode(plan))));
    }

    private void write(Path file, ByteBuffer content) throws IOException {
        SmallFiles.replaceDurably(disk, file, ".tmp", content);
    }

    private Path cluster() {
        return directory.resolve("cluster");
    }

    private Path plan() {
        return cluster().resolve("plan");
    }

    private Path folderOf(ForeignFolder stream) {
        return directory
                .resolve("streams")
                .resolve(StoreNames.encode(stream.account()))
                .resolve(StoreNames.encode(stream.name()));
    }
}
