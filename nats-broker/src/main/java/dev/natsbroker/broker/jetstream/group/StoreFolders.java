package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.replica.DamagedReplicaException;
import dev.natsbroker.broker.jetstream.replica.ImportedFolders;
import dev.natsbroker.broker.jetstream.store.file.FileStoreContext;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.store.file.StreamDirectories;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import dev.natsbroker.broker.jetstream.store.file.format.UnreadableStoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The directories of a group's stores, each named by the number of its store. Blocks on disk I/O.
 *
 * @param context the stores' dependencies
 * @param directory holds the directories
 * @param formerCopies what a store that this server has missed may start from
 */
record StoreFolders(FileStoreContext context, Path directory, FormerCopies formerCopies) {

    /** Per group, and all groups load concurrently. Dozens of threads starve the JIT compiler, so that startup runs interpreted for a long time. */
    private static final int OPENING_THREADS = 2;

    /** A store with its parsed stream definition: parsing is too slow for a lane that opens thousands. */
    record Opened(FileStreamStore store, StreamDefinition definition) {}

    /**
     * Opens stores in parallel, and passes each to {@code found}, on any thread.
     *
     * @param definitions supplies the definition of a store whose directory lacks it
     * @param former supplies the numbers of the former copies of a store that has no directory
     */
    void open(
            GroupNote note,
            LongFunction<StreamDefinition> definitions,
            LongFunction<List<Long>> former,
            Consumer<Opened> found)
            throws IOException {
        List<SideBySide.Work> works = new ArrayList<>();
        for (long number : note.targets().keySet()) { // the log that was skipped may have imported it
            imports().folders().take(Long.toString(number));
            if (!note.stores().containsKey(number)
                    && !context.disk().exists(directory.resolve(Long.toString(number)))) {
                startFrom(
                        former.apply(number),
                        number,
                        Objects.requireNonNull(note.targets().get(number)));
            }
        }
        note.latest().keySet().forEach(number -> works.add(() -> found.accept(open(number, note, definitions))));
        SideBySide.run(context.background(), works, OPENING_THREADS);
    }

    private void startFrom(List<Long> former, long number, Inventory target) {
        formerCopies.startFrom(
                former,
                directory,
                number,
                Objects.requireNonNull(target.extent()).last());
    }

    private Opened open(long number, GroupNote note, LongFunction<StreamDefinition> definitions) throws IOException {
        Path folder = directory.resolve(Long.toString(number));
        try {
            return open(folder, number, note);
        } catch (UnreadableStoreException e) {
            if (StreamDirectories.isDescribed(context.disk(), folder)) {
                throw new DamagedReplicaException(String.valueOf(e.getMessage()));
            }
            StreamDefinition definition = definitions.apply(number);
            StreamDirectories.describe(
                    context, folder, number, definition.config().name(), definition.toBytes());
            return open(number, note, definitions);
        }
    }

    private Opened open(Path folder, long number, GroupNote note) throws IOException {
        FileStreamStore store = FileStreamStore.openReplica(
                context, folder, note.stores().get(number), note.targets().get(number));
        return new Opened(store, StreamDefinition.fromBytes(store.meta()));
    }

    StoreImports imports() {
        return new StoreImports(new ImportedFolders(context.disk(), directory));
    }

    /** Opens this server's export of a store, or else a store that lacks what {@code logged} names beyond its former copies. */
    Opened openImported(long number, StoreImports.Entry logged) throws IOException {
        StoreImports.Entry own = imports().take(number);
        if (own == null) {
            startFrom(logged.formerCopies(), number, logged.inventory());
        }
        GroupNote note = own == null
                ? new GroupNote(0, 0, Map.of(), Map.of(number, logged.inventory()))
                : new GroupNote(0, 0, Map.of(number, own.inventory()), Map.of());
        return open(number, note, any -> logged.stream());
    }

    /** Creates empty stores in parallel, from the definitions by store number. */
    List<Opened> create(Map<Long, byte[]> definitions) throws IOException {
        Queue<Opened> made = new ConcurrentLinkedQueue<>();
        List<SideBySide.Work> works = new ArrayList<>();
        definitions.forEach((number, meta) -> works.add(() -> {
            StreamDefinition definition = StreamDefinition.fromBytes(meta);
            Path folder = directory.resolve(number.toString());
            FileStreamStore store = FileStreamStore.create(
                    context, folder, number, definition.config().name(), meta);
            store.markAllIdsRead(); // or a follower would read the whole duplicate window when it begins to lead
            made.add(new Opened(store, definition));
        }));
        SideBySide.run(context.background(), works);
        return List.copyOf(made);
    }
}
