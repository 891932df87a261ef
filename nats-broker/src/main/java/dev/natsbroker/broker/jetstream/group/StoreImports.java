package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.replica.ImportedFolders;
import dev.natsbroker.broker.jetstream.replica.RecordFile;
import dev.natsbroker.broker.jetstream.store.file.StoreExport;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The stores that other groups of this server have exported for this one. Each waits in a directory until the log imports it. Blocks on disk I/O. */
record StoreImports(ImportedFolders folders) {
    private static final String UNFINISHED = ".tmp";

    /**
     * The log's description of a store, for a replica that has no export of it.
     *
     * @param definition its stream
     * @param inventory what it holds
     * @param formerCopies the numbers of the stores that such a replica may start from
     */
    record Entry(String definition, Inventory inventory, List<Long> formerCopies) {

        /** Version 0.3.0 lists no former copies. */
        Entry {
            formerCopies = Objects.requireNonNullElse(formerCopies, List.of());
        }

        static Entry of(byte[] bytes) {
            return Codec.decode(ByteBuffer.wrap(bytes), Entry.class);
        }

        StreamDefinition stream() {
            return StreamDefinition.fromBytes(definition.getBytes(StandardCharsets.UTF_8));
        }
    }

    private Path folder(long number, String ending) {
        return folders.waiting().resolve(number + ending);
    }

    private RecordFile<Entry> markerIn(Path folder) {
        return new RecordFile<>(folders.disk(), folder.resolve(ImportedFolders.MARKER), Entry.class);
    }

    /** Writes an export, which takes effect with {@link #publish}. */
    void write(long number, StoreExport export, Entry entry) throws IOException {
        Path unfinished = folder(number, UNFINISHED);
        Folders.make(folders.disk(), folders.waiting());
        if (folders.disk().exists(unfinished)) {
            remove(unfinished);
        }
        folders.disk().createDirectories(unfinished);
        export.write(unfinished);
        markerIn(unfinished).write(entry);
        folders.disk().syncDirectory(folders.waiting());
    }

    /** An export that is there already stays: it has the same contents, and may be in use. */
    void publish(long number) throws IOException {
        if (folders.disk().exists(folder(number, ""))) {
            remove(folder(number, UNFINISHED));
        } else {
            folders.disk().move(folder(number, UNFINISHED), folder(number, ""));
            folders.disk().syncDirectory(folders.waiting());
        }
    }

    /** Moves an export into the group's stores; returns its description, or null if there is no export or its contents are unknown. */
    @Nullable
    Entry take(long number) throws IOException {
        folders.take(Long.toString(number));
        return markerIn(folders.data().resolve(Long.toString(number))).read();
    }

    /** The description of an export that waits, or null. */
    @Nullable
    Entry describe(long number) throws IOException {
        return markerIn(folder(number, "")).read();
    }

    /** The numbers of the exports that wait, or are being written. */
    Set<Long> numbers() throws IOException {
        return folders.disk().list(folders.waiting()).stream()
                .map(path -> String.valueOf(path.getFileName()).replace(UNFINISHED, ""))
                .filter(name -> name.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Removes an export, finished or not. */
    void discard(long number) throws IOException {
        remove(folder(number, ""));
        remove(folder(number, UNFINISHED));
    }

    private void remove(Path folder) throws IOException {
        folders.disk().discard(folder);
        folders.disk().syncDirectory(folders.waiting());
    }
}
