package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.MessageIdTable;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.Purge;
import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import dev.natsbroker.broker.jetstream.store.RemovalListener;
import dev.natsbroker.broker.jetstream.store.StoreDamage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectListing;
import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.StoreNames;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.format.UnreadableStoreException;
import dev.natsbroker.broker.jetstream.store.file.metadata.ConsumerStates;
import dev.natsbroker.broker.jetstream.store.file.metadata.RecoveredConsumer;
import dev.natsbroker.broker.jetstream.store.file.metadata.StreamDescription;
import dev.natsbroker.broker.jetstream.store.file.segment.ReadCache;
import dev.natsbroker.broker.jetstream.store.file.segment.UnwrittenTails;
import dev.natsbroker.broker.jetstream.store.file.state.StoreFailedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file-based stream store: segments of records, an index that is loaded by segment, and the consumers' snapshots. Delegates to the parts
 * that {@link StoreParts} wires. Owned by the stream's lane.
 *
 * <p>Each change is appended to the journal first and is durable when the journal is; the files are written without a sync, and synced by the
 * journal's checkpoints. After a crash the store opens at its last checkpoint and gets the rest from {@link StoreAsset#replay}.
 *
 * <p>Errors: {@link dev.natsbroker.broker.jetstream.store.StoreFullException} if there is no space for an append (nothing is logged then);
 * {@link StoreFailedException} from every change after a write or a sync has failed for another reason. Damaged records are skipped and
 * reported by {@link #damage}. The format is in docs/store-format.md.
 */
public final class FileStreamStore implements StreamStore {
    private final StoreParts parts;
    private boolean used;

    private FileStreamStore(StoreParts parts) {
        this.parts = parts;
    }

    /**
     * Creates a stream; it is durable when this returns.
     *
     * @param directory the stream's directory; see {@link StoreNames} for its name
     * @param asset its id in the journal, never used before
     * @param name the stream's name
     * @param meta its configuration, as opaque bytes
     * @throws UnreadableStoreException if the directory is not empty
     */
    public static FileStreamStore create(FileStoreContext context, Path directory, long asset, String name, byte[] meta)
            throws IOException {
        StreamFile file = new StreamFile(asset, context.log().position(), name, meta.clone());
        StreamDirectories.make(context, directory, file);
        StreamFiles files = new StreamFiles(directory);
        StreamDescription description = new StreamDescription(files, file, null, false);
        description.copy(context.disk());
        StoreParts parts = new StoreParts(context, files, description, ConsumerStates.USUAL, true);
        parts.replay.startAt(file.position());
        return new FileStreamStore(parts);
    }

    /**
     * Opens a stream at its last checkpoint; the journal must then be {@linkplain StoreAsset#replay replayed}.
     *
     * @param states creates the consumers' states
     * @param journalIsWhole whether the journal has everything since that checkpoint; otherwise {@link StoreAsset#endReplay} looks for the
     *     rest elsewhere
     * @throws UnreadableStoreException if this is not a stream directory that this version can read; nothing is changed
     * @throws IOException if the disk fails
     */
    public static FileStreamStore open(
            FileStoreContext context, Path directory, ConsumerStates states, boolean journalIsWhole)
            throws IOException {
        StoreParts parts = StoreParts.describedIn(context, directory, states, journalIsWhole);
        parts.loading().loadAlone();
        if (!parts.missing.isEmpty()) {
            parts.repair().giveUp();
        }
        return new FileStreamStore(parts);
    }

    /** Opens the replica of a stream, whose log is complete; see {@link StoreLoading#loadReplica}. */
    public static FileStreamStore openReplica(
            FileStoreContext context, Path directory, @Nullable Inventory expected, @Nullable Inventory target)
            throws IOException {
        StoreParts parts = StoreParts.describedIn(context, directory, ConsumerStates.USUAL, true);
        parts.loading().loadReplica(expected, target);
        return new FileStreamStore(parts);
    }

    // --- state and messages

    @Override
    public long messages() {
        return parts.totals.messages();
    }

    @Override
    public long bytes() {
        return parts.totals.bytes();
    }

    @Override
    public long firstSequence() {
        return parts.totals.first();
    }

    @Override
    public long lastSequence() {
        return parts.totals.last();
    }

    @Override
    public long firstTimeNanos() {
        return parts.reading.firstTimeNanos();
    }

    @Override
    public long lastTimeNanos() {
        return parts.totals.lastTime();
    }

    @Override
    public long subjectCount() {
        return parts.subjects.size();
    }

    @Override
    public long sizeOf(int subjectLength, int headersLength, int payloadLength) {
        return RecordCodec.sizeOf(subjectLength, headersLength, payloadLength);
    }

    // --- changes

    @Override
    public void beginGroup() {
        parts.logged.beginGroup();
    }

    @Override
    public void endGroup() {
        parts.logged.endGroup();
    }

    @Override
    public void append(NewMessage message) {
        used = true;
        parts.logged.append(message);
    }

    @Override
    public void skipTo(long sequence, long timeNanos) {
        parts.logged.skipTo(sequence, timeNanos);
    }

    @Override
    public boolean remove(long sequence, boolean erase) {
        return parts.logged.remove(sequence, erase);
    }

    @Override
    public Purge beginPurge(byte[] filter, long belowSequence, long keep) {
        return parts.purges.begin(filter, belowSequence, keep);
    }

    // --- reading

    @Override
    public boolean has(long sequence) {
        return parts.segments.has(sequence);
    }

    @Override
    public boolean read(long sequence, StoredMessage into) {
        used = true;
        return parts.reading.read(sequence, into);
    }

    @Override
    public boolean readSubject(long sequence, StoredMessage into) {
        used = true;
        return parts.reading.readSubject(sequence, into);
    }

    @Override
    public long nextMatching(SubjectFilter filter, long fromSequence) {
        used = true;
        return parts.search.next(filter, fromSequence);
    }

    @Override
    public long lastMatching(SubjectFilter filter, long upToSequence) {
        return parts.search.previous(filter, upToSequence);
    }

    @Override
    public long countMatching(SubjectFilter filter, long fromSequence) {
        return parts.search.count(filter, fromSequence);
    }

    @Override
    public long firstOf(byte[] subject, int offset, int length) {
        return parts.search.firstOf(subject, offset, length);
    }

    @Override
    public long lastOf(byte[] subject, int offset, int length) {
        return parts.subjects.find(subject, offset, length).last();
    }

    @Override
    public long countOf(byte[] subject, int offset, int length) {
        return parts.subjects.find(subject, offset, length).count();
    }

    @Override
    public void subjects(SubjectFilter filter, SubjectTotals totals) {
        parts.search.subjects(filter, totals);
    }

    @Override
    public SubjectListing listSubjects(SubjectFilter filter) {
        return parts.subjects.list(filter);
    }

    @Override
    public boolean maySubjectExceed(long messages) {
        return parts.subjects.mayExceed(messages);
    }

    @Override
    public int prepare(SubjectFilter filter, int work) {
        return parts.subjects.prepare(filter, work);
    }

    @Override
    public long firstAtOrAfter(long timeNanos) {
        return parts.reading.firstAtOrAfter(timeNanos);
    }

    @Override
    public long deleted(long from, int work, RangeVisitor visitor) {
        return parts.totals.deleted(from, work, visitor);
    }

    /** The log's view of the store. */
    public StoreAsset asset() {
        return parts.asset;
    }

    /** The stream's id in the log. */
    public long assetId() {
        return parts.context.asset();
    }

    // --- the stream's description and its consumers

    /** The stream's name. */
    public String name() {
        return parts.description.get().name();
    }

    /** The configuration, as it was given. */
    public byte[] meta() {
        return parts.description.get().meta().clone();
    }

    /** Replaces the configuration. */
    public void updateMeta(byte[] meta) {
        parts.health.ensureAlive();
        parts.entries.streamUpdate(meta);
        if (parts.description.update(meta.clone(), parts.progress.position())) {
            parts.progress.markDirty();
        }
    }

    /** Adds a consumer whose persistent state is provided by {@code state}. */
    public ConsumerStore createConsumer(String name, byte[] meta, DurableState state) {
        return parts.consumers.create(name, meta, state);
    }

    /** The consumers that were found when the stream was opened and replayed. */
    public List<RecoveredConsumer> recoveredConsumers() {
        return parts.consumers.recovered();
    }

    /** Detects missing files. */
    public InventoryCheck inventoryCheck() {
        return parts.inventoryCheck();
    }

    /** Copies the store for another log. */
    public StoreExport export() {
        return parts.export();
    }

    /** Repairs this replica from others, and serves their requests. */
    public StoreRepair repair() {
        return parts.repair();
    }

    @Override
    public boolean isComplete() {
        return parts.missing.isEmpty();
    }

    /** Shares {@code cache} with the other streams of the lane, on which this is called. */
    public void cache(ReadCache cache) {
        parts.reader.cache(cache);
    }

    /** Counts the unwritten bytes toward the limit of the lane, on which this is called. */
    public void share(UnwrittenTails tails) {
        parts.writer.share(tails);
    }

    /** Runs {@code action} once the store keeps an index on disk, or is about to: its queries may then block on disk I/O. */
    public void whenLarge(Runnable action) {
        parts.large.thenRun(action);
    }

    /** Whether new payloads are compressed; stored ones stay as they are. */
    public void compress(boolean enabled) {
        parts.compression.enabled(enabled);
    }

    /** Flushes and releases memory if the store was not used since the last call. To be called every few seconds. */
    public void tick() {
        boolean isIdle = !used;
        used = false;
        parts.lifecycle.tick(isIdle);
    }

    @Override
    public MessageIdTable ids() {
        return parts.extras.ids();
    }

    @Override
    public void markAllIdsRead() {
        parts.extras.ids().markComplete();
    }

    @Override
    public boolean hasAllIds() {
        return parts.extras.ids().isComplete();
    }

    @Override
    public void logId(byte[] id, int offset, int length, long sequence, long dateNanos) {
        parts.extras.logId(id, offset, length, sequence, dateNanos);
    }

    @Override
    public void note(byte[] bytes) {
        parts.extras.note(bytes);
    }

    @Override
    public byte[] note() {
        return parts.extras.note();
    }

    @Override
    public void onRemoval(RemovalListener listener) {
        parts.removal.listener(listener);
    }

    @Override
    public long position() {
        return parts.progress.position();
    }

    @Override
    public @Nullable StoreDamage damage() {
        return parts.damage.get();
    }

    /** The damage found since the last call, for the log. */
    public List<String> newDamage() {
        return parts.damage.news();
    }

    /** The damage found since the last call that could be recovered from elsewhere. */
    public List<String> newlyMended() {
        return parts.damage.newlyMended();
    }

    @Override
    public boolean isFull() {
        return parts.writer.isFull() || parts.context.log().isFull();
    }

    @Override
    public boolean hasFailed() {
        return parts.health.rejectsChanges();
    }

    @Override
    public void beginDelete() {
        parts.entries.silence();
    }

    @Override
    public void delete() {
        parts.lifecycle.delete();
    }

    @Override
    public void close() {
        parts.lifecycle.close();
    }
}
