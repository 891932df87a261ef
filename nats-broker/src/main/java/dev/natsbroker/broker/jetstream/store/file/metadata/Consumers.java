package dev.natsbroker.broker.jetstream.store.file.metadata;

import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.ConsumerFile;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.StateFile;
import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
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
        private boolean dirty;
        private boolean mayHaveUnlogged;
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
            changed(this, context.entries().consumerEffect(id, effect, offset, length));
        }

        @Override
        public void update(byte[] newMeta) {
            ensureChangeable();
            changed(this, context.entries().consumerUpdate(id, newMeta));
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
                changed(this, context.entries().consumerDelete(id));
                remove(this);
            }
        }

        @Override
        public void rewrite() {
            if (!deleted) {
                changed(this, position);
            }
        }

        @Override
        public boolean hasFailed() {
            return context.health().rejectsChanges();
        }

        public int id() {
            return id;
        }

        /** Its file for a checkpoint at this log position. An unchanged neighbor in a pack may come from a later, interrupted one. */
        private ConsumerFile checkpoint(long covered) {
            dirty = false;
            return new ConsumerFile(id, Math.max(covered, position), name, meta, state.snapshot());
        }

        /** Its file for another store. */
        public ConsumerFile transfer() {
            return new ConsumerFile(id, 0, name, meta, state.transferSnapshot());
        }

        private void markUnlogged() {
            if (!mayHaveUnlogged && !deleted) {
                mayHaveUnlogged = true;
                unlogged.add(this);
            }
        }

        private void ensureChangeable() {
            context.health().ensureAlive();
            if (deleted) {
                throw new IllegalStateException("Consumer " + name + " was deleted");
            }
        }
    }

    private final StoreContext context;
    private final ConsumerStates states;
    private final NavigableMap<Integer, Entry> byId = new TreeMap<>();
    private final Map<String, Entry> byName = new HashMap<>();
    private final Set<Entry> unlogged = new LinkedHashSet<>();
    private final ConsumerLayout layout;
    private int nextId = 1;

    public Consumers(StoreContext context, ConsumerStates states) {
        this.context = context;
        this.states = states;
        this.layout = new ConsumerLayout(byId.navigableKeySet());
    }

    public ConsumerStore create(String name, byte[] meta, DurableState state) {
        context.health().ensureAlive();
        if (find(name) != null) {
            throw new IllegalArgumentException("There is a consumer " + name + " already");
        }
        Entry entry = new Entry(nextId, name, meta.clone(), state);
        long position = context.entries().consumerCreate(entry.id, name, meta, state.snapshot());
        add(entry);
        changed(entry, position);
        entry.markUnlogged();
        return entry;
    }

    private @Nullable Entry find(String name) {
        return byName.get(name);
    }

    private void add(Entry entry) {
        nextId = Math.max(nextId, entry.id + 1);
        byId.put(entry.id, entry);
        byName.put(entry.name, entry);
        entry.state.onUnlogged(entry::markUnlogged);
    }

    private void changed(Entry entry, long position) {
        entry.position = position;
        markDirty(entry);
        context.progress().markDirty();
    }

    private void markDirty(Entry entry) {
        if (!entry.dirty) {
            entry.dirty = true;
            layout.changed(entry.id);
        }
    }

    private void remove(Entry entry) {
        entry.deleted = true;
        byId.remove(entry.id);
        byName.remove(entry.name, entry);
        unlogged.remove(entry);
        layout.removed(entry.id, entry.name);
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
                context.missing().add(RepairPart.CONSUMERS, id, id);
            }
        }
    }

    /** A view of the consumers with ids in a range, in ascending order. */
    public Collection<Entry> between(long from, long to) {
        long first = Math.max(from, 0);
        long last = Math.min(to, Integer.MAX_VALUE);
        return first > last
                ? List.of()
                : byId.subMap((int) first, true, (int) last, true).values();
    }

    /** Removes consumers by their ids without logging that. */
    public void dropIf(IntPredicate isDropped) {
        byId.values().stream()
                .filter(entry -> isDropped.test(entry.id))
                .toList()
                .forEach(this::remove);
    }

    /** Adds a consumer from another replica. */
    public void restore(ConsumerFile file) {
        Entry entry = entryOf(file);
        add(entry);
        markDirty(entry);
    }

    private Entry entryOf(ConsumerFile file) {
        DurableState state = states.newState(file.name(), file.meta());
        state.restore(file.snapshot());
        Entry entry = new Entry(file.id(), file.name(), file.meta(), state);
        entry.position = file.position();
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

    /** Visits the state of each consumer, with its store. */
    public void forEachState(BiConsumer<DurableState, ConsumerStore> visitor) {
        byId.values().forEach(entry -> visitor.accept(entry.state, entry));
    }

    /** Logs the consumers' pending changes: a snapshot must not be ahead of the journal. */
    public void logAll() {
        for (Entry entry : List.copyOf(unlogged)) {
            entry.state.log(entry);
            entry.mayHaveUnlogged = false;
            unlogged.remove(entry);
        }
    }

    /** Captures the files that have changed since the last call, for a checkpoint at this log position. */
    public ConsumerCheckpoint capture(long position) {
        return layout.capture(id -> Objects.requireNonNull(byId.get(id)).checkpoint(position));
    }

    /** The checkpoint was not written: the next one has to capture the same changes. */
    public void giveBack(ConsumerCheckpoint checkpoint) {
        layout.giveBack(checkpoint);
    }

    /** The files of all consumers, for another store. */
    public List<StateFile> export() {
        return layout.arrange(byId.values().stream().map(Entry::transfer).toList());
    }

    /** Reads the consumers' files when the stream is opened. */
    public void load(FoundFiles found) throws IOException {
        new ConsumerLoader(context, this::loaded).load(found);
    }

    private void loaded(ConsumerFile file, boolean isPacked, boolean isCopy) {
        Entry entry = entryOf(file);
        layout.found(file, isPacked);
        Entry other = find(entry.name);
        if (other == null) {
            add(entry);
        } else {
            keepNewer(entry, other);
        }
        if (isCopy && !entry.deleted) {
            changed(entry, entry.position);
        }
    }

    /** An interrupted checkpoint has left a name in two files: the consumer was moving into its pack, or was created again. */
    private void keepNewer(Entry found, Entry other) {
        boolean isNewer = found.id == other.id ? found.position > other.position : found.id > other.id;
        if (isNewer) {
            remove(other);
            add(found);
        } else {
            found.deleted = true;
            layout.removed(found.id, found.name);
        }
        context.progress().markDirty();
    }

    /** Replays a journal entry, unless the consumer's state already contains it. */
    public void replay(byte type, byte[] bytes, int offset, int length, long position) {
        int id = Bytes.getInt(bytes, offset);
        Entry entry = byId.get(id);
        if (type == JournalEntries.CONSUMER_CREATE) {
            nextId(id + 1);
            if (entry == null) {
                context.missing().remove(RepairPart.CONSUMERS, id, id);
                replayCreate(id, bytes, offset, length, position);
            }
        } else if (entry != null
                && position > entry.position
                && !context.missing().lacks(RepairPart.CONSUMERS, id)) {
            changed(entry, position);
            try {
                replayChange(entry, type, bytes, offset + 4, length - 4);
            } catch (IllegalArgumentException e) {
                context.damage()
                        .report("Consumer " + entry.name + " cannot replay its journal at " + position + ": "
                                + e.getMessage());
                if (context.hasReplicas()) {
                    context.missing().add(RepairPart.CONSUMERS, id, id);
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
        add(entry);
        changed(entry, position);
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
