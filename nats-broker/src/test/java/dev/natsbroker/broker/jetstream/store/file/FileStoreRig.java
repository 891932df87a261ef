package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset.CheckpointWork;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.jetstream.store.file.lsm.IndexMemory;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.ReadCache;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/** A stream on a simulated disk with a recording journal. */
final class FileStoreRig {
    static final Path DIRECTORY = Path.of("/store/streams/orders").toAbsolutePath();
    static final FileStoreOptions SMALL = new FileStoreOptions(2048, 512, 8 << 20, 2, DiskIndexOptions.DEFAULT);
    static final long ASSET = 7;
    static final byte[] META = "{\"name\":\"ORDERS\"}".getBytes(StandardCharsets.UTF_8);

    SimulatedDisk disk;
    FileStoreOptions options = SMALL;
    Executor background = Runnable::run;

    /** For the stores that are opened from now on. */
    boolean compressesSegments;

    /** The budget of the store that was opened last. */
    IndexMemory memory = new IndexMemory(options.diskIndexes());

    final RecordingLog log = new RecordingLog();

    FileStoreRig(long seed) {
        disk = new SimulatedDisk(seed);
        try {
            disk.createDirectories(DIRECTORY.getParent());
            disk.syncDirectory(DIRECTORY.getParent().getParent());
            disk.syncDirectory(DIRECTORY.getParent().getParent().getParent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    FileStoreContext context() {
        memory = new IndexMemory(options.diskIndexes());
        return new FileStoreContext(
                (Disk) disk, log, background, options, memory, compressesSegments ? _ -> true : null);
    }

    FileStoreRig with(DiskIndexOptions indexes) {
        options = new FileStoreOptions(
                options.segmentBytes(),
                options.tailBytes(),
                options.indexBytesMax(),
                options.compactionsMax(),
                indexes);
        return this;
    }

    FileStoreRig compressing() {
        compressesSegments = true;
        return this;
    }

    FileStreamStore create() {
        try {
            return cached(FileStreamStore.create(context(), DIRECTORY, ASSET, "ORDERS", META));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FileStreamStore cached(FileStreamStore store) {
        store.cache(new ReadCache());
        return store;
    }

    /** Opens without replaying. */
    FileStreamStore load() {
        try {
            return cached(FileStreamStore.open(context(), DIRECTORY, (name, meta) -> new TextState(), true));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    FileStreamStore open() {
        FileStreamStore store = load();
        log.replay(store);
        return store;
    }

    FileStreamStore crashAndOpen() {
        disk = disk.crash();
        return open();
    }

    void checkpoint(FileStreamStore store) {
        try {
            long position = log.position();
            CheckpointWork work = store.asset().checkpoint(position);
            work.write();
            work.done();
            log.recycle(position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A state that is the text of all its effects. */
    static final class TextState implements DurableState {
        private final ByteArrayOutputStream text = new ByteArrayOutputStream();

        @Override
        public byte[] snapshot() {
            return text.toByteArray();
        }

        @Override
        public void restore(byte[] snapshot) {
            text.reset();
            text.writeBytes(snapshot);
        }

        @Override
        public void apply(byte[] effect, int offset, int length) {
            text.write(effect, offset, length);
        }

        @Override
        public String toString() {
            return text.toString(StandardCharsets.UTF_8);
        }
    }
}
