package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.MessageIdTable;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.ProducerTable;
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
import dev.natsbroker.broker.jetstream.store.file.ids.StoredIds;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexes;
import dev.natsbroker.broker.jetstream.store.file.metadata.ConsumerStates;
import dev.natsbroker.broker.jetstream.store.file.metadata.Consumers;
import dev.natsbroker.broker.jetstream.store.file.metadata.FileMetadata;
import dev.natsbroker.broker.jetstream.store.file.metadata.RecoveredConsumer;
import dev.natsbroker.broker.jetstream.store.file.metadata.StoredProducers;
import dev.natsbroker.broker.jetstream.store.file.metadata.StreamDescription;
import dev.natsbroker.broker.jetstream.store.file.metadata.StreamExtras;
import dev.natsbroker.broker.jetstream.store.file.segment.FileMessages;
import dev.natsbroker.broker.jetstream.store.file.segment.ReadCache;
import dev.natsbroker.broker.jetstream.store.file.segment.UnwrittenTails;
import dev.natsbroker.broker.jetstream.store.file.state.LostSubjects;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreFailedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A file-based stream store: segments of records, an index that is loaded by segment, and the consumers' snapshots. Delegates to its
 * parts. Owned by the stream's lane.
 *
 * <p>Each change is appended to the journal first and is durable when the journal is; the files are written without a sync, and synced by the
 * journal's checkpoints. After a crash the store opens at its last checkpoint and gets the rest from {@link StoreAsset#replay}.
 *
 * <p>Errors: {@link dev.natsbroker.broker.jetstream.store.StoreFullException} if there is no space for an append (nothing is logged then);
 * {@link StoreFailedException} from every change after a write or a sync has failed for another reason. Damaged records are skipped and
 * reported by {@link #damage}. The format is in docs/internals/store-format.md.
 */
public final class FileStreamStore implements StreamStore {
    /** Less takes only a few reads. */
    private static final int COLD_BYTES_MIN = 1 << 20;

    /** Completes when an index of the store moves to disk. */
    private final CompletableFuture<Void> large = new CompletableFuture<>();

    private final StoreContext context;
    private final FileMessages messages;
    private final FileMetadata metadata;
    private final HeldEntries held;
    private final StreamReplay replay;
    private final StoreAsset asset;
    private final IdleShrinking shrinking;
    private final boolean mayCompressPayloads;
    private boolean used;

    /** Shows that a follower is busy, whose messages come by replay. */
    private long sequenceAtTick;

    /** The later messages were written since the last tick but one, so the page cache has them. */
    private long lastCold;

    private FileStreamStore(
            FileStoreContext shared,
            StreamFiles files,
            StreamDescription description,
            ConsumerStates states,
            boolean journalIsWhole) {
        DiskIndexes indexes =
                new DiskIndexes(shared.disk(), shared.memory(), shared.background(), () -> large.complete(null));
        context = StoreContext.of(shared.disk(), shared.log(), shared.background(), files, description.get());
        StoredProducers producers = new StoredProducers(context, this::lastSequence);
        Predicate<byte[]> compresses = shared.compressesSegments();
        mayCompressPayloads = compresses == null;
        messages = FileMessages.of(
                context,
                shared.options(),
                indexes,
                producers.table(),
                journalIsWhole,
                () -> compresses != null && compresses.test(description.get().meta()));
        metadata = new FileMetadata(
                description,
                new Consumers(context, states),
                new StreamExtras(context, new StoredIds(context, indexes)),
                producers);
        held = new HeldEntries(context);
        replay = new StreamReplay(context, messages, metadata, held);
        shrinking = new IdleShrinking(context, messages, metadata);
        asset = new StoreAsset(context, messages, metadata, replay, shrinking);
        large.thenRun(messages.segments()::markLarge);
        messages.removal().onErased((from, to) -> metadata.extras().ids().erase(from, to, sequence -> !has(sequence)));
    }

    /** The store in an existing directory, of which only the description is read. */
    private static FileStreamStore describedIn(
            FileStoreContext shared, Path directory, ConsumerStates states, boolean journalIsWhole) throws IOException {
        StreamFiles files = new StreamFiles(directory);
        return new FileStreamStore(shared, files, StreamDescription.read(shared.disk(), files), states, journalIsWhole);
    }

    private StoreLoading loading() {
        return new StoreLoading(context, messages, metadata, replay, inventoryCheck());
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
        FileStreamStore store = new FileStreamStore(context, files, description, ConsumerStates.USUAL, true);
        store.replay.startAt(file.position());
        return store;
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
        FileStreamStore store = describedIn(context, directory, states, journalIsWhole);
        return store.loadedBy(() -> {
            store.loading().loadAlone();
            if (!store.isComplete()) {
                store.repair().giveUp();
            }
        });
    }

    /** Opens the replica of a stream, whose log is complete; see {@link StoreLoading#loadReplica}. */
    public static FileStreamStore openReplica(
            FileStoreContext context, Path directory, @Nullable Inventory expected, @Nullable Inventory target)
            throws IOException {
        FileStreamStore store = describedIn(context, directory, ConsumerStates.USUAL, true);
        return store.loadedBy(() -> store.loading().loadReplica(expected, target));
    }

    /** After a failure, no file stays open, and no index is still being written when the next attempt begins. */
    private FileStreamStore loadedBy(SideBySide.Work load) throws IOException {
        try {
            load.run();
            return this;
        } catch (IOException | RuntimeException | Error e) {
            abandon();
            throw e;
        }
    }

    // --- state and messages

    @Override
    public long messages() {
        return messages.totals().messages();
    }

    @Override
    public long bytes() {
        return messages.totals().bytes();
    }

    @Override
    public long firstSequence() {
        return messages.totals().first();
    }

    @Override
    public long lastSequence() {
        return messages.totals().last();
    }

    @Override
    public long firstTimeNanos() {
        return messages.reading().firstTimeNanos();
    }

    @Override
    public long lastTimeNanos() {
        return messages.totals().lastTime();
    }

    @Override
    public long subjectCount() {
        return messages.subjects().size();
    }

    @Override
    public long sizeOf(int subjectLength, int headersLength, int payloadLength) {
        return RecordCodec.sizeOf(subjectLength, headersLength, payloadLength);
    }

    // --- changes

    @Override
    public void beginGroup() {
        messages.logged().beginGroup();
    }

    @Override
    public void endGroup() {
        messages.logged().endGroup();
    }

    @Override
    public void append(NewMessage message) {
        used = true;
        messages.logged().append(message);
    }

    @Override
    public void skipTo(long sequence, long timeNanos) {
        messages.logged().skipTo(sequence, timeNanos);
    }

    @Override
    public boolean remove(long sequence, boolean erase) {
        return messages.logged().remove(sequence, erase);
    }

    @Override
    public long erasures() {
        return context.progress().erasures();
    }

    @Override
    public void eraseRemoved(long from, long to) {
        messages.logged().eraseRemoved(from, to);
    }

    @Override
    public Purge beginPurge(byte[] filter, long belowSequence, long keep) {
        return messages.purges().begin(filter, belowSequence, keep);
    }

    // --- reading

    @Override
    public boolean repeatableReads(boolean areRepeatable) {
        return context.readErrors().repeatable(areRepeatable);
    }

    @Override
    public long lostLastOf(byte[] subject, int offset, int length) {
        long sequence = context.damage().subjects().sequenceOf(subject, offset, length);
        return context.damage().isLost(sequence) ? sequence : 0;
    }

    @Override
    public long lostLastMatching(SubjectFilter filter, long upToSequence) {
        LostSubjects lost = context.damage().subjects();
        return lost.isEmpty()
                ? 0
                : lost.between(filter, 1, upToSequence).stream()
                        .mapToLong(LostSubjects.Entry::sequence)
                        .filter(context.damage()::isLost)
                        .max()
                        .orElse(0);
    }

    @Override
    public long nextLostLast(long fromSequence) {
        LostSubjects lost = context.damage().subjects();
        long sequence = lost.next(fromSequence);
        while (sequence > 0 && !context.damage().isLost(sequence)) {
            sequence = lost.next(sequence + 1);
        }
        return sequence;
    }

    @Override
    public boolean has(long sequence) {
        return messages.segments().has(sequence);
    }

    @Override
    public boolean read(long sequence, StoredMessage into) {
        used = true;
        return messages.reading().read(sequence, into);
    }

    @Override
    public boolean readBuffered(long sequence, StoredMessage into) {
        return messages.reading().readBuffered(sequence, into);
    }

    @Override
    public boolean readSubject(long sequence, StoredMessage into) {
        used = true;
        return messages.reading().readSubject(sequence, into);
    }

    @Override
    public long nextMatching(SubjectFilter filter, long fromSequence) {
        used = true;
        return messages.search().next(filter, fromSequence);
    }

    @Override
    public long lastMatching(SubjectFilter filter, long upToSequence) {
        return messages.search().previous(filter, upToSequence);
    }

    @Override
    public long countMatching(SubjectFilter filter, long fromSequence) {
        return messages.search().count(filter, fromSequence);
    }

    @Override
    public long firstOf(byte[] subject, int offset, int length) {
        return messages.search().firstOf(subject, offset, length);
    }

    @Override
    public long lastOf(byte[] subject, int offset, int length) {
        return messages.subjects().find(subject, offset, length).last();
    }

    @Override
    public long countOf(byte[] subject, int offset, int length) {
        return messages.subjects().find(subject, offset, length).count();
    }

    @Override
    public void subjects(SubjectFilter filter, SubjectTotals totals) {
        messages.search().subjects(filter, totals);
    }

    @Override
    public SubjectListing listSubjects(SubjectFilter filter) {
        return messages.subjects().list(filter);
    }

    @Override
    public boolean maySubjectExceed(long limit) {
        return messages.subjects().mayExceed(limit);
    }

    @Override
    public int prepare(SubjectFilter filter, int work) {
        return messages.subjects().prepare(filter, work);
    }

    @Override
    public long firstAtOrAfter(long timeNanos) {
        return messages.reading().firstAtOrAfter(timeNanos);
    }

    @Override
    public long deleted(long from, int work, RangeVisitor visitor) {
        return messages.totals().deleted(from, work, visitor);
    }

    /** The log's view of the store. */
    public StoreAsset asset() {
        return asset;
    }

    /** The stream's id in the log. */
    public long assetId() {
        return context.asset();
    }

    // --- the stream's description and its consumers

    /** The stream's name. */
    public String name() {
        return metadata.description().get().name();
    }

    /** The configuration, as it was given. */
    public byte[] meta() {
        return metadata.description().get().meta().clone();
    }

    /** Replaces the configuration. */
    public void updateMeta(byte[] meta) {
        context.health().ensureAlive();
        context.entries().streamUpdate(meta);
        if (metadata.description().update(meta.clone(), context.progress().position())) {
            context.progress().markDirty();
        }
    }

    /** Adds a consumer whose persistent state is provided by {@code state}. */
    public ConsumerStore createConsumer(String name, byte[] meta, DurableState state) {
        return metadata.consumers().create(name, meta, state);
    }

    /** The consumers that were found when the stream was opened and replayed. */
    public List<RecoveredConsumer> recoveredConsumers() {
        return metadata.consumers().recovered();
    }

    /** Visits the state of each stored consumer, with its store. */
    public void forEachConsumer(BiConsumer<DurableState, ConsumerStore> visitor) {
        metadata.consumers().forEachState(visitor);
    }

    /** Detects missing files. */
    public InventoryCheck inventoryCheck() {
        return new InventoryCheck(context, messages, metadata);
    }

    /** Copies the store for another log. */
    public StoreExport export() {
        return new StoreExport(context, messages, metadata, inventoryCheck());
    }

    /** Repairs this replica from others, and serves their requests. */
    public StoreRepair repair() {
        return new StoreRepair(context, messages, metadata, held);
    }

    @Override
    public boolean isComplete() {
        return context.missing().isEmpty();
    }

    /** Shares {@code cache} with the other streams of the lane, on which this is called. */
    public void cache(ReadCache cache) {
        messages.reader().cache(cache);
        lastCold = lastSequence();
    }

    @Override
    public boolean isColdFrom(long sequence) {
        long cold = Math.min(messages(), lastCold - Math.max(sequence, firstSequence()) + 1);
        return cold > 0 && cold * (bytes() / messages()) >= COLD_BYTES_MIN;
    }

    /** Counts the unwritten bytes toward the limit of the lane, on which this is called. */
    public void share(UnwrittenTails tails) {
        messages.writer().share(tails);
    }

    /** Runs {@code action} once the store keeps an index on disk, or is about to: its queries may then block on disk I/O. */
    public void whenLarge(Runnable action) {
        large.thenRun(action);
    }

    /** Whether new payloads are compressed; stored ones stay as they are. No effect if {@link FileStoreContext#compressesSegments} is set. */
    public void compress(boolean enabled) {
        messages.compression().enabled(enabled && mayCompressPayloads);
    }

    /** Flushes and releases memory if the store was not used since the last call. To be called every few seconds. */
    public void tick() {
        Path displaced = context.health().hasFailed() ? null : displacedFile();
        if (displaced != null) {
            context.health().fail(DiskFile.displaced(displaced));
        }
        boolean isIdle = !used && lastSequence() == sequenceAtTick;
        used = false;
        lastCold = Math.max(lastCold, sequenceAtTick);
        sequenceAtTick = lastSequence();
        if (isIdle) {
            messages.release();
        }
        if (!context.health().hasFailed()) {
            messages.subjects().maintain(isIdle);
            metadata.extras().ids().maintain(isIdle);
            messages.writer().sealIfIndexFull();
            shrinking.tick();
        }
    }

    @Override
    public MessageIdTable ids() {
        return metadata.extras().ids();
    }

    @Override
    public ProducerTable producers() {
        return metadata.producers().table();
    }

    @Override
    public void markAllIdsRead() {
        metadata.extras().ids().markComplete();
    }

    @Override
    public boolean hasAllIds() {
        return metadata.extras().ids().isComplete();
    }

    @Override
    public void logId(byte[] id, int offset, int length, long sequence, long dateNanos) {
        metadata.extras().logId(id, offset, length, sequence, dateNanos);
    }

    @Override
    public void note(byte[] bytes) {
        metadata.extras().note(bytes);
    }

    @Override
    public byte[] note() {
        return metadata.extras().note();
    }

    @Override
    public void onRemoval(RemovalListener listener) {
        messages.removal().listener(listener);
    }

    @Override
    public long position() {
        return context.progress().position();
    }

    @Override
    public @Nullable StoreDamage damage() {
        return context.damage().get();
    }

    /** The latest read that the disk has failed since the last call, or null. */
    public @Nullable IOException newReadError() {
        return context.readErrors().takeLatest();
    }

    /** The damage found since the last call, for the log. */
    public List<String> newDamage() {
        return context.damage().news();
    }

    /** The damage found since the last call that could be recovered from elsewhere. */
    public List<String> newlyMended() {
        return context.damage().newlyMended();
    }

    @Override
    public boolean isFull() {
        return messages.writer().isFull() || context.log().isFull();
    }

    @Override
    public @Nullable Throwable writeError() {
        return context.health().writeError();
    }

    @Override
    public boolean hasFailed() {
        return context.health().rejectsChanges();
    }

    @Override
    public void beginDelete() {
        context.entries().silence();
    }

    @Override
    public void delete() {
        delete(() -> CompletableFuture.completedFuture(null));
    }

    /**
     * Deletes a stream of a journal.
     *
     * @param logDeletion called once the stream is deleted. Until it has completed, an empty directory stays as the proof of that.
     */
    public void delete(Supplier<CompletionStage<?>> logDeletion) {
        if (context.health().isDeleted()) {
            return;
        }
        context.health().markDeleted();
        closeIndexes();
        messages.reader().release();
        messages.compression().release(); // its native memory would wait for a collection of the old generation
        messages.segments().forgetAll();
        messages.writer().unshare();
        StreamDirectories.trash(context, logDeletion);
    }

    @Override
    public void close() {
        messages.release();
        closeIndexes();
        messages.segments().close();
    }

    /** Closes the store without writing, for good, so that its files can be recovered. */
    public void abandon() {
        context.health().markAbandoned();
        close();
    }

    public Path directory() {
        return context.files().directory();
    }

    /** Its directory or an open file, if that was deleted, moved or replaced; otherwise null. Asks the file system. */
    public @Nullable Path displacedFile() {
        return context.disk().isDirectory(directory()) ? messages.segments().displacedFile() : directory();
    }

    private void closeIndexes() {
        messages.subjects().close();
        metadata.extras().ids().close();
    }
}
