package dev.natsbroker.broker.jetstream.store.file.metadata;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.ConsumerFile;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.format.UnreadableStoreException;
import dev.natsbroker.broker.jetstream.store.file.state.DamageLog;
import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreHealth;
import dev.natsbroker.broker.jetstream.store.file.state.StoreProgress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The stored consumers of a stream. Owned by the stream's lane. */
public final class Consumers {
    /** One stored consumer, and the store that its owner logs to. */
    public final class Entry implements ConsumerStore {
        private final int id;
        private final String name;
        private final DurableState state;
        private byte[] meta;
        private long position;
        private boolean dirty = true;
        private boolean deleted;

        private Entry(int id, String name, byte[] meta, DurableState state) {
            this.id = id;
            this.name = name;
            this.meta = meta;
            this.state = state;
        }

        @Override
        public void log(byte[] effect, int offset, int length) {
            ensureChangeable();
            changed(this, entries.consumerEffect(id, effect, offset, length));
        }

        @Override
        public void update(byte[] newMeta) {
            ensureChangeable();
            changed(this, entries.consumerUpdate(id, newMeta));
            meta = newMeta.clone();
        }

        @Override
        public long position() {
            return position;
        }

        @Override
        public void delete() {
            if (!deleted) {
                ensureChangeable();
                changed(this, entries.consumerDelete(id));
                remove(this);
            }
        }

        @Override
        public boolean hasFailed() {
            return health.rejectsChanges();
        }

        public int id() {
            return id;
        }

        /** Its file for a checkpoint at this log position. */
        public ConsumerFile checkpoint(long covered) {
            return new ConsumerFile(id, covered, name, meta, state.snapshot());
        }

        /** Its file for another store. */
        public ConsumerFile transfer() {
            return new ConsumerFile(id, 0, name, meta, state.transferSnapshot());
        }

        private void ensureChangeable() {
            health.ensureAlive();
            if (deleted) {
                throw new IllegalStateException("Consumer " + name + " was deleted");
            }
        }
    }

    private final StoreContext context;
    private final StoreHealth health;
    private final JournalEntries entries;
    private final StoreProgress progress;
    private final DamageLog damage;
    private final MissingData missing;
    private final ConsumerStates states;
    private final Map<Integer, Entry> byId = new LinkedHashMap<>();
    private final Map<String, Entry> byName = new HashMap<>();
    private final TreeSet<String> deletedNames = new TreeSet<>();
    private int nextId = 1;

    public Consumers(
            StoreContext context,
            StoreHealth health,
            JournalEntries entries,
            StoreProgress progress,
            DamageLog damage,
            MissingData missing,
            ConsumerStates states) {
        this.context = context;
        this.health = health;
        this.entries = entries;
        this.progress = progress;
        this.damage = damage;
        this.missing = missing;
        this.states = states;
    }

    public ConsumerStore create(String name, byte[] meta, DurableState state) {
        health.ensureAlive();
        if (find(name) != null) {
            throw new IllegalArgumentException("There is a consumer " + name + " already");
        }
        Entry entry = new Entry(nextId, name, meta.clone(), state);
        entry.position = entries.consumerCreate(entry.id, name, meta, state.snapshot());
        add(entry);
        progress.markDirty();
        return entry;
    }

    private @Nullable Entry find(String name) {
        return byName.get(name);
    }

    private void add(Entry entry) {
        nextId = Math.max(nextId, entry.id + 1);
        byId.put(entry.id, entry);
        byName.put(entry.name, entry);
    }

    private void changed(Entry entry, long position) {
        entry.position = position;
        entry.dirty = true;
        progress.markDirty();
    }

    private void remove(Entry entry) {
        entry.deleted = true;
        byId.remove(entry.id);
        byName.remove(entry.name, entry);
        deletedNames.add(entry.name);
    }

    public int nextId() {
        return nextId;
    }

    public void nextId(int atLeast) {
        nextId = Math.max(nextId, atLeast);
    }

    public List<Integer> ids() {
        return List.copyOf(byId.keySet());
    }

    /** Marks those of the given consumers as missing that were not loaded from their own files, unless the log deletes them. */
    public void expect(List<Integer> ids) {
        for (Integer id : ids) {
            Entry entry = byId.get(id);
            if (entry == null || entry.dirty) {
                missing.add(RepairPart.CONSUMERS, id, id);
            }
        }
    }

    /** The consumers with ids in a range, in ascending order. */
    public List<Entry> between(long from, long to) {
        return byId.values().stream()
                .filter(entry -> entry.id >= from && entry.id <= to)
                .sorted(Comparator.comparingInt(entry -> entry.id))
                .toList();
    }

    /** Removes consumers by their ids without logging that. */
    public void dropIf(IntPredicate isDropped) {
        byId.values().stream()
                .filter(entry -> isDropped.test(entry.id))
                .toList()
                .forEach(this::remove);
    }

    /** Adds a consumer from a file or from another replica. */
    public Entry restore(ConsumerFile file) {
        DurableState state = states.newState(file.name(), file.meta());
        state.restore(file.snapshot());
        Entry entry = new Entry(file.id(), file.name(), file.meta(), state);
        entry.position = file.position();
        add(entry);
        return entry;
    }

    public long highestPosition() {
        long highest = 0;
        for (Entry entry : byId.values()) {
            highest = Math.max(highest, entry.position);
        }
        return highest;
    }

    public List<RecoveredConsumer> recovered() {
        return byId.values().stream()
                .map(entry -> new RecoveredConsumer(entry.name, entry.meta.clone(), entry.state, entry))
                .toList();
    }

    /** Logs the consumers' pending changes: a snapshot must not be ahead of the journal. */
    public void logAll() {
        List.copyOf(byId.values()).forEach(entry -> entry.state.log(entry));
    }

    /** The entries that have changed since the last call. */
    public List<Entry> takeDirty() {
        List<Entry> dirty = new ArrayList<>();
        for (Entry entry : byId.values()) {
            if (entry.dirty) {
                entry.dirty = false;
                dirty.add(entry);
            }
        }
        return dirty;
    }

    /** The names of deleted consumers whose files can be removed, because no current consumer has the same name. */
    public List<String> takeDeleted() {
        deletedNames.removeIf(byName::containsKey);
        List<String> names = List.copyOf(deletedNames);
        deletedNames.clear();
        return names;
    }

    public void giveBack(List<Entry> dirty, List<String> deleted) {
        dirty.forEach(entry -> entry.dirty = true);
        deletedNames.addAll(deleted);
    }

    /** Reads the consumers' files when the stream is opened, falling back to the backup if a file is missing or damaged. */
    public void load(FoundFiles found) throws IOException {
        Set<Path> states = new TreeSet<>();
        for (Path path : found.consumers()) {
            Path state = StreamFiles.isConsumer(path) ? path : context.files().consumerOfCopy(path);
            if (state != null) {
                states.add(state);
            }
        }
        for (Path state : states) {
            String problem = load(state, false);
            if (problem != null) {
                loadCopy(state, problem);
            }
        }
    }

    private void loadCopy(Path state, String problem) throws IOException {
        Disk disk = context.disk();
        Path copy = context.files().consumerCopy(state);
        boolean wasThere = disk.exists(state);
        FileFrame.putAside(disk, state);
        if (disk.exists(copy) && load(copy, true) == null) {
            damage.mended("A consumer is read from " + copy + ": " + problem);
        } else if (wasThere) {
            damage.report(
                    "A consumer is lost, its file is kept with the suffix .damaged: " + problem + " (" + state + ")");
        } else {
            disk.delete(copy); // the power failed before the consumer's first checkpoint was complete
        }
    }

    /** Loads one file; returns why it cannot be read, or null. */
    private @Nullable String load(Path path, boolean isCopy) {
        try {
            restore(ConsumerFile.read(context.disk(), path, context.asset())).dirty = isCopy;
            if (isCopy) {
                progress.markDirty();
            }
            return null;
        } catch (IOException | IllegalArgumentException | UnreadableStoreException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Replays a journal entry, unless the consumer's state already contains it. */
    public void replay(byte type, byte[] bytes, int offset, int length, long position) {
        int id = Bytes.getInt(bytes, offset);
        Entry entry = byId.get(id);
        if (type == JournalEntries.CONSUMER_CREATE) {
            nextId(id + 1);
            if (entry == null) {
                missing.remove(RepairPart.CONSUMERS, id, id);
                replayCreate(id, bytes, offset, length, position);
            }
        } else if (entry != null && position > entry.position && !missing.lacks(RepairPart.CONSUMERS, id)) {
            entry.position = position;
            entry.dirty = true;
            progress.markDirty();
            try {
                replayChange(entry, type, bytes, offset + 4, length - 4);
            } catch (IllegalArgumentException e) {
                damage.report(
                        "Consumer " + entry.name + " cannot replay its journal at " + position + ": " + e.getMessage());
                if (context.hasReplicas()) {
                    missing.add(RepairPart.CONSUMERS, id, id);
                    context.log().assetDamaged(context.asset(), false);
                }
            }
        }
    }

    private void replayCreate(int id, byte[] bytes, int offset, int length, long position) {
        int nameLength = Bytes.getShort(bytes, offset + 4);
        int metaLength = Bytes.getInt(bytes, offset + 6);
        int nameAt = offset + 10;
        int metaAt = nameAt + nameLength;
        int snapshotAt = metaAt + metaLength;
        String name = new String(bytes, nameAt, nameLength, StandardCharsets.UTF_8);
        byte[] meta = Arrays.copyOfRange(bytes, metaAt, snapshotAt);
        Entry older = find(name);
        if (older != null) {
            if (older.id > id) {
                return; // its file already holds a later incarnation
            }
            remove(older);
        }
        DurableState state = states.newState(name, meta);
        state.restore(Arrays.copyOfRange(bytes, snapshotAt, offset + length));
        Entry entry = new Entry(id, name, meta, state);
        entry.position = position;
        add(entry);
        progress.markDirty();
    }

    private void replayChange(Entry entry, byte type, byte[] bytes, int offset, int length) {
        switch (type) {
            case JournalEntries.CONSUMER_UPDATE -> entry.meta = Arrays.copyOfRange(bytes, offset, offset + length);
            case JournalEntries.CONSUMER_DELETE -> remove(entry);
            case JournalEntries.CONSUMER_EFFECT -> entry.state.apply(bytes, offset, length);
            default -> throw new IllegalArgumentException("Entry type " + type + " is unknown");
        }
    }
}
