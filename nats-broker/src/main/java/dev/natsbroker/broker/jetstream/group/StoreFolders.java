package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.engine.StreamDefinition;
import dev.natsbroker.broker.jetstream.replica.DamagedReplicaException;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.FileStoreContext;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.store.file.Inventory;
import dev.natsbroker.broker.jetstream.store.file.UnreadableStoreException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * The folders of a group's stores, each named by the number of its store. Waits for the device.
 *
 * @param context what the stores stand on
 * @param directory holds the folders
 */
record StoreFolders(FileStoreContext context, Path directory) {

    /** For each group, and all groups load at once. Dozens of threads starve the JIT compiler, so that a start runs interpreted for long. */
    private static final int OPENING_THREADS = 2;

    /** A store with what it says of its stream, which takes too long to read for a lane that opens thousands. */
    record Opened(FileStreamStore store, StreamDefinition definition) {}

    /** Opens stores side by side, and passes each to {@code found}, on any thread. */
    void open(Map<Long, Inventory> stores, Consumer<Opened> found) throws IOException {
        List<SideBySide.Work> works = new ArrayList<>();
        stores.forEach((number, inventory) ->
                works.add(() -> found.accept(open(directory.resolve(number.toString()), inventory))));
        SideBySide.run(context.background(), works, OPENING_THREADS);
    }

    private Opened open(Path path, Inventory inventory) throws IOException {
        try {
            FileStreamStore store = FileStreamStore.open(context, path, inventory);
            return new Opened(store, StreamDefinition.fromBytes(store.meta()));
        } catch (UnreadableStoreException | NoSuchFileException e) {
            throw new DamagedReplicaException(String.valueOf(e.getMessage()));
        }
    }

    /** Makes empty stores side by side, from the definitions by their numbers. */
    List<Opened> create(Map<Long, byte[]> definitions) throws IOException {
        Queue<Opened> made = new ConcurrentLinkedQueue<>();
        List<SideBySide.Work> works = new ArrayList<>();
        definitions.forEach((number, meta) -> works.add(() -> {
            StreamDefinition definition = StreamDefinition.fromBytes(meta);
            Path folder = directory.resolve(number.toString());
            made.add(new Opened(
                    FileStreamStore.create(
                            context, folder, number, definition.config().name(), meta),
                    definition));
        }));
        SideBySide.run(context.background(), works);
        return List.copyOf(made);
    }

    /** Reads all messages, so that the store finds any damage. */
    static void readAll(StreamStore store) {
        StoredMessage message = new StoredMessage();
        for (long next = store.nextMatching(SubjectFilter.ALL, 1);
                next != 0;
                next = store.nextMatching(SubjectFilter.ALL, next + 1)) {
            store.read(next, message);
        }
    }
}
