package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.journal.JournaledAsset;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DedupeTable;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.Purge;
import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import dev.natsbroker.broker.jetstream.store.RemovalListener;
import dev.natsbroker.broker.jetstream.store.StoreDamage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectTable;
import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stream in files: segments of records, an index that is loaded by segment, and the consumers' snapshots. Owned by the stream's lane.
 *
 * <p>Each change goes into the journal first and is durable when the journal is; the files follow without a sync and are forced by the
 * journal's checkpoints. Opened after a crash, the store stands at its last checkpoint and takes the rest from {@link #replay}.
 *
 * <p>Errors: {@link dev.natsbroker.broker.jetstream.store.StoreFullException} if an append has no space (nothing was logged then);
 * {@link StoreFailedException} from every change after a write or a sync has failed for another reason; damaged records are left out
 * and reported by {@link #damage}. The format: docs/store-format.md.
 */
public final class FileStreamStore implements StreamStore, JournaledAsset {
    private final StreamCore core;
    private final JournalEntries entries;
    private final SubjectSearch search;
    private final MessageRemoval removal;
    private final LoggedChanges logged;
    private final MessageReading reading;
    private final Consumers consumers;
    private final StreamExtras extras;
    private final CheckpointCapture checkpoints;
    private final StreamReplay replay;

    private final StreamDescription description;
    private final StoreParts parts;
    private boolean used;

    private FileStreamStore(
            FileStoreContext context, StreamFiles files, StreamDescription description, ConsumerStates states) {
        this.core = new StreamCore(context, files, description.get().asset());
        this.description = description;
        core.position = description.get().position();
        this.entries = new JournalEntries(context.log(), core.asset);
        this.search = new SubjectSearch(core);
        this.removal = new MessageRemoval(core, search);
        MessageChanges changes = new MessageChanges(core, search, removal);
        this.logged = new LoggedChanges(core, entries, search, changes, removal);
        this.reading = new MessageReading(core, removal);
        this.consumers = new Consumers(core, entries, states);
        this.extras = new StreamExtras(core, entries);
        this.checkpoints = new CheckpointCapture(core, description, consumers, removal, extras);
        this.replay = new StreamReplay(core, changes, extras, consumers, this::describe);
        this.parts = new StoreParts(description, extras, consumers, reading, changes, removal, replay, checkpoints);
    }

    /**
     * Creates a stream; it is there durably when this returns.
     *
     * @param directory where it goes; see {@link StoreNames} for its name
     * @param asset its number in the journal, never used before
     * @param name the stream's name
     * @param meta its configuration, as bytes that mean nothing here
     * @throws UnreadableStoreException if the directory holds something already
     */
    public static FileStreamStore create(FileStoreContext context, Path directory, long asset, String name, byte[] meta)
            throws IOException {
        StreamFile file = new StreamFile(asset, context.log().position(), name, meta.clone());
        StreamDirectories.make(context, directory, file);
        StreamFiles files = new StreamFiles(directory);
        StreamDescription description = new StreamDescription(files, file, null, false);
        description.copy(context.disk());
        FileStreamStore store = new FileStreamStore(context, files, description, ConsumerStates.USUAL);
        store.replay.checkpointPosition = file.position();
        store.core.checkpointPosition = file.position();
        return store;
    }

    /**
     * Opens a stream as its last checkpoint left it; the journal is to be {@linkplain #replay replayed} then.
     *
     * @param states makes the consumers' states
     * @param journalIsWhole whether the journal has everything since that checkpoint; else {@link #endReplay} looks for the rest elsewhere
     * @throws UnreadableStoreException if this is no stream's directory that this version can read; nothing is changed
     * @throws IOException if the device fails
     */
    public static FileStreamStore open(
            FileStoreContext context, Path directory, ConsumerStates states, boolean journalIsWhole)
            throws IOException {
        FileStreamStore store = describedIn(context, directory, states);
        new StoreLoading(store.core, store.parts).loadAlone(journalIsWhole);
        return store;
    }

    /** The same for the replica of a stream, whose log is whole; see {@link StoreLoading#loadReplica}. */
    public static FileStreamStore openReplica(
            FileStoreContext context, Path directory, @Nullable Inventory expected, @Nullable Inventory target)
            throws IOException {
        FileStreamStore store = describedIn(context, directory, ConsumerStates.USUAL);
        new StoreLoading(store.core, store.parts).loadReplica(expected, target);
        return store;
    }

    private static FileStreamStore describedIn(FileStoreContext context, Path directory, ConsumerStates states)
            throws IOException {
        StreamFiles files = new StreamFiles(directory);
        return new FileStreamStore(context, files, StreamDescription.read(context.disk(), files), states);
    }

    // --- state and messages

    @Override
    public long messages() {
        return core.messages;
    }

    @Override
    public long bytes() {
        return core.bytes;
    }

    @Override
    public long firstSequence() {
        return core.first;
    }

    @Override
    public long lastSequence() {
        return core.last;
    }

    @Override
    public long firstTimeNanos() {
        return reading.firstTimeNanos();
    }

    @Override
    public long lastTimeNanos() {
        return core.lastTime;
    }

    @Override
    public long subjectCount() {
        return core.table.size();
    }

    @Override
    public long sizeOf(int subjectLength, int headersLength, int payloadLength) {
        return RecordCodec.sizeOf(subjectLength, headersLength, payloadLength);
    }

    // --- changes

    @Override
    public void beginGroup() {
        logged.beginGroup();
    }

    @Override
    public void endGroup() {
        logged.endGroup();
    }

    @Override
    public void append(NewMessage message) {
        used = true;
        logged.append(message);
    }

    @Override
    public void skipTo(long sequence, long timeNanos) {
        logged.skipTo(sequence, timeNanos);
    }

    @Override
    public boolean remove(long sequence, boolean erase) {
        return logged.remove(sequence, erase);
    }

    @Override
    public Purge beginPurge(byte[] filter, long belowSequence, long keep) {
        return logged.beginPurge(filter, belowSequence, keep);
    }

    // --- reading

    @Override
    public boolean has(long sequence) {
        return core.segments.live(sequence) != null;
    }

    @Override
    public boolean read(long sequence, StoredMessage into) {
        used = true;
        return reading.read(sequence, into);
    }

    @Override
    public boolean readSubject(long sequence, StoredMessage into) {
        used = true;
        return reading.readSubject(sequence, into);
    }

    @Override
    public long nextMatching(SubjectFilter filter, long fromSequence) {
        used = true;
        return search.next(filter, fromSequence);
    }

    @Override
    public long lastMatching(SubjectFilter filter, long upToSequence) {
        return search.previous(filter, upToSequence);
    }

    @Override
    public long countMatching(SubjectFilter filter, long fromSequence) {
        return search.count(filter, fromSequence);
    }

    @Override
    public long firstOf(byte[] subject, int offset, int length) {
        int id = core.table.find(subject, offset, length);
        return id == SubjectTable.NONE ? 0 : search.firstOf(id);
    }

    @Override
    public long lastOf(byte[] subject, int offset, int length) {
        int id = core.table.find(subject, offset, length);
        return id == SubjectTable.NONE ? 0 : core.table.last(id);
    }

    @Override
    public long countOf(byte[] subject, int offset, int length) {
        int id = core.table.find(subject, offset, length);
        return id == SubjectTable.NONE ? 0 : core.table.count(id);
    }

    @Override
    public void subjects(SubjectFilter filter, SubjectTotals totals) {
        core.table.forEach(
                filter,
                (subject, offset, length, count, first, last) -> totals.subject(
                        subject, offset, length, count, count == 1 ? last : firstOf(subject, offset, length), last));
    }

    @Override
    public int subjects(SubjectFilter filter, int from, int work, SubjectTotals totals) {
        return core.table.forEach(filter, from, work, totals);
    }

    @Override
    public int prepare(SubjectFilter filter, int work) {
        return core.table.prepare(filter, work);
    }

    @Override
    public long firstAtOrAfter(long timeNanos) {
        return reading.firstAtOrAfter(timeNanos);
    }

    @Override
    public long deleted(long from, int work, RangeVisitor visitor) {
        return core.deleted(from, work, visitor);
    }

    @Override
    public long assetId() {
        return core.asset;
    }

    @Override
    public void secure() throws IOException {
        core.files.sync(core.context.disk());
    }

    @Override
    public void logAll() {
        if (!core.deleted && !core.writer.hasFailed()) {
            consumers.logAll();
        }
    }

    @Override
    public boolean isDirty() {
        return core.dirty && !core.deleted;
    }

    @Override
    public boolean freesSpace() {
        return checkpoints.wouldFreeSpace();
    }

    @Override
    public CheckpointWork checkpoint(long journalPosition) {
        return checkpoints.begin(journalPosition);
    }

    @Override
    public void replay(byte type, byte[] bytes, int offset, int length, long entryPosition) {
        replay.take(type, bytes, offset, length, entryPosition);
    }

    @Override
    public boolean salvage(byte type, byte[] bytes, int offset, int length, long entryPosition, boolean isMissing) {
        return replay.salvage(type, bytes, offset, length, entryPosition, isMissing);
    }

    @Override
    public void endSalvage(long lost, long unknown) {
        replay.endSalvage(lost, unknown);
    }

    /**
     * Everything was replayed that could be read.
     *
     * @param lacksItsEnd whether nobody knows what the journal's end had
     * @param unknownBytes how much of it was damaged and may have been of any stream
     * @param isMirror whether the sequences are those of another stream
     */
    public void endReplay(boolean lacksItsEnd, long unknownBytes, boolean isMirror) {
        checkpoints.forget(replay.end(lacksItsEnd, unknownBytes, isMirror));
    }

    // --- the stream's description and its consumers

    /** The stream's name. */
    public String name() {
        return description.get().name();
    }

    /** The configuration, as it was given. */
    public byte[] meta() {
        return description.get().meta().clone();
    }

    /** Replaces the configuration. */
    public void updateMeta(byte[] meta) {
        core.writer.ensureAlive();
        core.position = entries.streamUpdate(meta);
        describe(meta.clone(), core.position);
    }

    private void describe(byte[] meta, long position) {
        core.dirty |= description.update(meta, position);
    }

    /** Adds a consumer, whose state is kept as {@code state} gives it. */
    public ConsumerStore createConsumer(String name, byte[] meta, DurableState state) {
        return consumers.create(name, meta, state);
    }

    /** The consumers that were found when the stream was opened and replayed. */
    public List<RecoveredConsumer> recoveredConsumers() {
        return consumers.recovered();
    }

    /** Finds out whether files have gone missing. */
    public InventoryCheck inventoryCheck() {
        return new InventoryCheck(core, parts);
    }

    /** Exchanges what is missing with other replicas. */
    public StoreRepair repair() {
        return new StoreRepair(core, parts);
    }

    @Override
    public boolean isComplete() {
        return core.missing.isEmpty();
    }

    /** Shares {@code cache} with the other streams of the lane, on which this is called. */
    public void cache(ReadCache cache) {
        core.reader.cache(cache);
    }

    /** Counts what is not written yet among that of the other streams of the lane, on which this is called. */
    public void share(UnwrittenTails tails) {
        core.writer.share(tails);
    }

    /** Whether new payloads are compressed; stored ones stay as they are. */
    public void compress(boolean enabled) {
        core.compression.enabled(enabled);
    }

    /**
     * Releases memory, and writes what is gathered, if nobody has used the store since the last call. To be called every few
     * seconds.
     */
    public void tick() {
        if (used) {
            used = false;
        } else {
            core.idle();
        }
    }

    @Override
    public DedupeTable ids() {
        return extras.ids.table;
    }

    @Override
    public boolean hasAllIds() {
        return extras.ids.isComplete();
    }

    @Override
    public void logId(byte[] id, int offset, int length, long sequence, long dateNanos) {
        extras.logId(id, offset, length, sequence, dateNanos);
    }

    @Override
    public void note(byte[] bytes) {
        extras.note(bytes);
    }

    @Override
    public byte[] note() {
        return extras.note();
    }

    @Override
    public void onRemoval(RemovalListener listener) {
        removal.listener(listener);
    }

    @Override
    public long position() {
        return core.position;
    }

    /** No position in the files is higher, be it that of a consumer. */
    public long highestPosition() {
        return Math.max(
                Math.max(core.position, replay.checkpointPosition),
                Math.max(description.get().position(), consumers.highestPosition()));
    }

    @Override
    public @Nullable StoreDamage damage() {
        return core.damage.get();
    }

    /** What was found damaged since this was asked last, for the log. */
    public List<String> newDamage() {
        return core.damage.news();
    }

    /** What was found damaged since this was asked last, but is known from another place. */
    public List<String> newlyMended() {
        return core.damage.newlyMended();
    }

    @Override
    public boolean isFull() {
        return core.writer.isFull() || core.context.log().isFull();
    }

    @Override
    public boolean hasFailed() {
        return core.writer.hasFailed() || core.context.log().hasFailed();
    }

    @Override
    public void beginDelete() {
        entries.silence();
    }

    @Override
    public void delete() {
        if (core.deleted) {
            return;
        }
        core.deleted = true;
        core.segments.forgetAll();
        core.writer.fail(new IOException("The stream was deleted")); // its files may soon be another one's
        core.writer.writeShared();
        StreamDirectories.trash(core.context, core.files, core.asset);
    }

    @Override
    public void close() {
        core.idle();
        core.segments.close();
    }
}
