package dev.natsbroker.broker.jetstream.store.file.subjects;

import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectListing;
import dev.natsbroker.broker.jetstream.store.SubjectTable;
import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexes;
import dev.natsbroker.broker.jetstream.store.file.lsm.MapSnapshot;
import dev.natsbroker.broker.jetstream.store.file.lsm.SpillTrigger;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The subjects of a file stream. They are in memory until they exceed their share of the {@link IndexMemory}, and then on disk until the stream is
 * empty. The catalog is derived from the {@link LiveMessages}: a change is applied to those first, so that a catalog that turns out to be damaged
 * can be rebuilt at any point. Owned by the stream's lane.
 *
 * <pre>
 *   header of the manifest:  fingerprint u64 | 66 × subjects with that many messages u64 | summaries of the segments
 * </pre>
 */
public final class SubjectCatalog {

    private final StoreContext context;
    private final LiveMessages messages;
    private final SpillTrigger trigger;
    private final long seed;
    private final SpilledSubjects spilled;
    private final SubjectEntry entry = new SubjectEntry();

    private ResidentSubjects resident;
    private SubjectEntries entries;

    /** A checksum of the sequences that the spilled subjects count. It reveals a manifest that does not fit the recovered segments. */
    private long fingerprint;

    /** Whether the subjects have exceeded the budget while they were loaded. */
    private boolean needsRebuild;

    /** Whether a change was interrupted. The store has failed then, but still serves reads, which must not take a subject for absent. */
    private boolean isIncomplete;

    public SubjectCatalog(StoreContext context, LiveMessages messages, DiskIndexes indexes) {
        this.context = context;
        this.messages = messages;
        this.trigger = indexes.newTrigger();
        this.seed = indexes.options().seed();
        this.spilled = new SpilledSubjects(indexes.newMap(context.files().subjectRuns()));
        this.resident = new ResidentSubjects(seed);
        this.entries = resident;
    }

    /** The number of subjects with at least one message. */
    public long size() {
        return entries.size();
    }

    public boolean isOnDisk() {
        return entries == spilled;
    }

    // --- queries

    /** The entry of a literal subject, an empty one if it has no messages; valid until the next call. */
    public SubjectEntry find(byte[] subject, int offset, int length) {
        requireComplete();
        try {
            entries.find(subject, offset, length, entry);
        } catch (IOException e) {
            repairIfDamaged(e);
            failOn(() -> entries.find(subject, offset, length, entry));
        }
        return entry;
    }

    /** See {@link SubjectEntries#visitFew}. The visitor must not use the catalog. */
    public boolean visitFew(SubjectFilter filter, SubjectEntry.Visitor visitor) {
        if (isOneSubject(filter)) {
            byte[] subject = filter.filters().get(0);
            if (find(subject, 0, subject.length).count() > 0) {
                visitor.subject(subject, 0, subject.length, entry);
            }
            return true;
        }
        requireComplete();
        try {
            return entries.visitFew(filter, visitor);
        } catch (IOException e) {
            repairIfDamaged(e);
            return false;
        }
    }

    private static boolean isOneSubject(SubjectFilter filter) {
        return filter.isLiteral() && filter.filters().size() == 1;
    }

    /** Whether {@link #visitFew} costs more than matching this many subjects against the filter. */
    public boolean costsMoreThan(SubjectFilter filter, int subjects) {
        return !isOneSubject(filter) && (isOnDisk() || resident.costsMoreThan(filter, subjects));
    }

    /** See {@link ReadableStore#prepare}. */
    public int prepare(SubjectFilter filter, int work) {
        if (filter.isLiteral()) {
            return work;
        }
        return isOnDisk() ? filter.prepare(work) : resident.table.prepare(filter, work);
    }

    /** See {@link ReadableStore#maySubjectExceed}. */
    public boolean mayExceed(long count) {
        return !isOnDisk() || spilled.mayExceed(count);
    }

    public SubjectListing list(SubjectFilter filter) {
        requireComplete();
        if (isOneSubject(filter)) {
            byte[] subject = filter.filters().get(0);
            return (work, totals) -> {
                visitCurrent(subject, 0, subject.length, totals);
                return false;
            };
        }
        return isOnDisk() ? listSpilled(filter) : listResident(filter);
    }

    /** If the subjects are spilled meanwhile, the listing takes the names from the old table, and their totals from the disk. */
    private SubjectListing listResident(SubjectFilter filter) {
        ResidentSubjects listed = resident;
        SubjectListing listing = listed.table.list(filter);
        return (work, totals) -> listing.next(
                work,
                entries == listed
                        ? totals
                        : (subject, offset, length, count, first, last) ->
                                visitCurrent(subject, offset, length, totals));
    }

    private boolean visitCurrent(byte[] subject, int offset, int length, SubjectTotals totals) {
        return find(subject, offset, length).count() == 0 || visit(subject, offset, length, entry, totals);
    }

    private static boolean visit(byte[] subject, int offset, int length, SubjectEntry found, SubjectTotals totals) {
        return totals.subject(subject, offset, length, found.count(), found.first(), found.last());
    }

    private SubjectListing listSpilled(SubjectFilter filter) {
        PrefixScan scan = new PrefixScan(spilled.map, filter);
        SubjectEntry listed = new SubjectEntry();
        return (work, totals) -> {
            requireComplete();
            try {
                return scan.next(
                        work, (subject, length, value) -> visit(subject, 0, length, listed.read(value), totals));
            } catch (IOException e) {
                repairIfDamaged(e);
                return true;
            }
        };
    }

    // --- changes

    /** Counts a message that is the stream's last. */
    public void append(byte[] subject, int offset, int length, long sequence) {
        if (isOnDisk()) {
            insert(subject, offset, length, sequence);
            return;
        }
        resident.table.add(subject, offset, length, sequence);
        if (trigger.isDue(resident.table.bytes())) {
            spill();
        }
    }

    /** Counts a message at any position. */
    public void insert(byte[] subject, int offset, int length, long sequence) {
        try {
            add(subject, offset, length, sequence);
        } catch (IOException e) {
            repair(e);
        }
    }

    private void add(byte[] subject, int offset, int length, long sequence) throws IOException {
        entries.find(subject, offset, length, entry);
        entry.add(sequence);
        entries.put(subject, offset, length, entry);
        fingerprint += fingerprintOf(sequence, sequence);
    }

    /** Subtracts a message that was removed. */
    public void remove(byte[] subject, int offset, int length, long sequence) {
        try {
            if (!entries.find(subject, offset, length, entry)) {
                throw new DamagedFileException("The subject of message " + sequence + " is not in the index");
            }
            entry.remove(sequence);
            if (entry.count() > 0 && entry.listedCount() == 0) {
                entry.list(Math.max(
                        entry.first(), messages.lastBetween(subject, offset, length, entry.first(), sequence - 1)));
            }
            entries.put(subject, offset, length, entry);
            fingerprint -= fingerprintOf(sequence, sequence);
        } catch (MissingMessageException e) {
            isIncomplete = true;
            throw e;
        } catch (IOException e) {
            repair(e);
        }
        leaveDiskIfEmpty();
    }

    /** Records the exact first sequence of a subject, so that the next search begins there. */
    public void raiseFirst(byte[] subject, int offset, int length, long sequence) {
        if (find(subject, offset, length).first() < sequence) {
            entry.raiseFirst(sequence);
            try {
                entries.put(subject, offset, length, entry);
            } catch (IOException e) {
                repair(e);
            }
        }
    }

    // --- between memory and disk

    private void spill() {
        SubjectTable table = resident.table;
        moveToDisk();
        fingerprint = fingerprintOfMessages();
        try {
            for (int id = 0; id < table.limit(); id++) {
                if (table.isLive(id)) {
                    entry.read(table.count(id), table.first(id), table.last(id));
                    spilled.putNew(table.array(id), table.offset(id), table.length(id), entry);
                }
            }
        } catch (IOException e) {
            repair(e);
        }
    }

    private void moveToDisk() {
        trigger.spilled();
        resident = new ResidentSubjects(seed);
        entries = spilled;
    }

    private void leaveDiskIfEmpty() {
        if (isOnDisk() && spilled.size() == 0) {
            spilled.clear();
            entries = resident;
        }
    }

    private void requireComplete() {
        if (isIncomplete) {
            throw new MissingMessageException();
        }
    }

    /** A query can be repeated, which costs far less than a rebuild. */
    private void repairIfDamaged(IOException cause) {
        context.requireDamage(context.files().subjectRuns(), cause);
        repair(cause);
    }

    private void repair(IOException cause) {
        isIncomplete = true;
        context.health().ensureAlive();
        context.damage()
                .mended("The subject index of " + context.files().directory() + " is rebuilt: " + cause.getMessage());
        rebuild();
    }

    /** Derives the catalog from the messages again, after most were removed. It stays in memory if it is there. */
    public void recount() {
        if (isOnDisk()) {
            rebuild();
            return;
        }
        isIncomplete = true;
        resident = new ResidentSubjects(seed);
        entries = resident;
        derive();
        trigger.measure(resident.table.bytes());
    }

    /** Derives the catalog from the messages again, on disk. */
    public void rebuild() {
        isIncomplete = true;
        spilled.clear();
        moveToDisk();
        derive();
    }

    private void derive() {
        fingerprint = 0;
        context.progress().markDirty();
        boolean outer = context.readErrors().repeatable(false);
        try {
            failOn(() -> messages.forEach(this::add));
        } finally {
            context.readErrors().repeatable(outer);
        }
        isIncomplete = false;
        leaveDiskIfEmpty();
    }

    private void failOn(SideBySide.Work work) {
        try {
            work.run();
        } catch (IOException e) {
            throw context.health().failWith(e);
        }
    }

    private long fingerprintOfMessages() {
        long[] sum = {0};
        messages.forEachRange((from, to) -> sum[0] += fingerprintOf(from, to));
        return sum[0];
    }

    /** The fingerprints of adjacent ranges add up to that of the whole range. */
    private static long fingerprintOf(long from, long to) {
        return mix(to + 1) - mix(from);
    }

    private static long mix(long sequence) {
        long product = sequence * 0x9E3779B97F4A7C15L;
        return (product ^ product >>> 29) * 0xD6E8FEB86659FD93L;
    }

    // --- recovery and checkpoints

    /**
     * Opens the subjects on disk, if the checkpoint has written them. The segments are {@linkplain #load loaded} next.
     *
     * @return the summaries of the segments that were stored with them, or nothing
     */
    public ByteBuffer open(FoundFiles found, @Nullable CheckpointFile checkpoint) throws IOException {
        ByteBuffer header = spilled.map.open(found, context.asset(), checkpoint);
        if (header == null) {
            return ByteBuffer.allocate(0);
        }
        moveToDisk();
        fingerprint = header.getLong();
        spilled.takeCounts(header);
        return header;
    }

    /** Counts messages of a segment that precedes all that were loaded before. */
    public void load(byte[] subject, int offset, int length, long count, long first, long last) {
        if (!isOnDisk()) {
            resident.table.prepend(subject, offset, length, count, first, last);
            if (trigger.isDue(resident.table.bytes())) {
                moveToDisk();
                needsRebuild = true;
            }
        }
    }

    /** Called when all segments are loaded. */
    public void endLoading() {
        if (needsRebuild || isOnDisk() && fingerprint != fingerprintOfMessages()) {
            rebuild();
        }
    }

    /** The subjects for a checkpoint or an export; null if they are in memory, from where the segments restore them. */
    public @Nullable MapSnapshot snapshot(Supplier<byte[]> segmentSummaries) {
        if (!isOnDisk()) {
            return null;
        }
        byte[] summaries = segmentSummaries.get();
        ByteBuffer header = Bytes.wrap(new byte[Long.BYTES + SpilledSubjects.COUNTS_BYTES + summaries.length])
                .putLong(fingerprint);
        spilled.putCounts(header);
        return spilled.map.snapshot(header.put(summaries).array());
    }

    /** Adds the files that a checkpoint makes unnecessary to {@code obsolete}. */
    public void supersede(long checkpoint, List<Path> obsolete) {
        spilled.map.supersede(checkpoint, isOnDisk(), obsolete);
    }

    /** Begins to free the space of removed subjects, if that is much. */
    public void shrink() {
        if (isOnDisk()) {
            spilled.map.shrinkTo(spilled.size());
        }
    }

    /** Whether the next checkpoint deletes files. */
    public boolean hasObsoleteFiles() {
        return spilled.map.hasObsoleteFiles();
    }

    /** Installs finished background work, and frees the cached pages of an idle stream. To be called every few seconds. */
    public void maintain(boolean isIdle) {
        try {
            spilled.map.maintain();
        } catch (IOException e) {
            repair(e);
        }
        if (isIdle) {
            spilled.map.evictPages();
        }
        trigger.measure(resident.table.bytes());
    }

    public void close() {
        spilled.map.close();
        trigger.release();
    }
}
