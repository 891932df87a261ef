package dev.natsbroker.broker.jetstream.store.file.ids;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.store.DedupeTable;
import dev.natsbroker.broker.jetstream.store.IdDigest;
import dev.natsbroker.broker.jetstream.store.MessageIdTable;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexes;
import dev.natsbroker.broker.jetstream.store.file.lsm.MapSnapshot;
import dev.natsbroker.broker.jetstream.store.file.lsm.SpillTrigger;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.message.HeaderLines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The message ids of a file stream, which outlive the messages. The recent ones are in a {@link DedupeTable}. If that exceeds its share of the
 * {@link IndexMemory}, all but the latest become {@link SpilledIds}. Checkpoints write the ids to {@link IdFiles}; later ones are recovered from the
 * message records in the journal. Owned by the stream's lane.
 */
public final class StoredIds implements MessageIdTable {

    private enum Coverage {
        /** No file says whether the stored messages have ids. */
        UNKNOWN,
        DAMAGED,
        COMPLETE
    }

    private static final byte[] ID_HEADER = "Nats-Msg-Id:".getBytes(StandardCharsets.US_ASCII);

    /** A stream with this many messages and no ids keeps an empty file, so that its start need not search the messages for ids. */
    private static final int MARKED_MESSAGES = 1 << 16;

    /** The same for large messages. */
    private static final int MARKED_BYTES = 16 << 20;

    /** Fewer expired ids are not worth a checkpoint. */
    private static final int EXPIRED_MIN = 256;

    private final StoreContext context;
    private final int idsPerPart;
    private final SpillTrigger trigger;
    private final IdFiles files;
    private final DedupeTable recent;
    private final SpilledIds spilled;

    /** Entries before this number are in the files of a checkpoint. */
    private long written;

    /** Entries before this number are in the files that were loaded. */
    private long loaded;

    private Coverage coverage = Coverage.UNKNOWN;

    /** The number at which the empty file was written, or -1. */
    private long markedAt = -1;

    /** The files have no entry before this number. */
    private long emptyAt;

    /** The parts whose files have ids that were erased since the last checkpoint. */
    private final Set<Long> erasedParts = new TreeSet<>();

    /** The last sequence whose id is stored as a digest, or 0. */
    private long lastDigest;

    /** Whether that accounts for the ids that were spilled before the store was opened. */
    private boolean knowsSpilledDigests;

    private @Nullable IdDigest digest;

    public StoredIds(StoreContext context, DiskIndexes indexes) {

        this.context = context;
        this.idsPerPart = indexes.options().idsPerPart();
        this.trigger = indexes.newTrigger();
        this.files = new IdFiles(context);
        this.recent = new DedupeTable(indexes.options().seed());
        this.spilled =
                new SpilledIds(context, files, indexes.newMap(context.files().idRuns()), idsPerPart);
    }

    @Override
    public long size() {
        return spilled.size() + recent.size();
    }

    @Override
    public long firstSequence() {
        return spilled.hasFirst() ? spilled.firstSequence() : recent.firstSequence();
    }

    @Override
    public long firstDateNanos() {
        return spilled.hasFirst() ? spilled.firstDateNanos() : recent.firstDateNanos();
    }

    @Override
    public long lastSequence() {
        return recent.size() > 0 ? recent.lastSequence() : spilled.lastSequence();
    }

    @Override
    public long find(byte[] id, int offset, int length) {
        long sequence = length > DedupeTable.ID_MAX ? 0 : findStored(id, offset, length);
        if (sequence != 0 || length == 0 || length <= DedupeTable.ID_MAX && !hasDigests()) {
            return sequence;
        }
        digest = digest == null ? new IdDigest() : digest;
        return findStored(digest.of(id, offset, length), 0, IdDigest.BYTES);
    }

    private boolean hasDigests() {
        if (!knowsSpilledDigests) {
            knowsSpilledDigests = true;
            lastDigest = Math.max(lastDigest, spilled.lastDigest());
        }
        return lastDigest != 0 && size() > 0 && lastDigest >= firstSequence();
    }

    private long findStored(byte[] id, int offset, int length) {
        long sequence = recent.find(id, offset, length);
        return sequence != 0 || length == 0 || spilled.isEmpty() ? sequence : spilled.find(id, offset, length);
    }

    @Override
    public void put(byte[] id, int offset, int length, long sequence, long dateNanos) {
        recent.put(id, offset, length, sequence, dateNanos);
        if (IdDigest.isDigest(id, offset, length)) {
            lastDigest = sequence;
        }
        if (length > 0
                && recent.nextNumber() % idsPerPart == 0
                && (!spilled.isEmpty() || trigger.isDue(recent.bytes()))) {
            spillOldestPart();
            spillOldestPart(); // two for each new one, so that no message waits for the whole table
        }
    }

    /**
     * Keeps only the digests of the ids of erased messages, so that their duplicates are still recognized. Ids that are spilled stay as they are.
     *
     * @param isErased selects among the sequences from {@code from} to {@code to}, inclusive
     */
    public void erase(long from, long to, LongPredicate isErased) {
        recent.replaceByDigests(from, to, isErased, number -> {
            erasedParts.add(number / idsPerPart);
            loaded = Math.min(loaded, number);
            lastDigest = Math.max(lastDigest, Math.min(to, recent.lastSequence()));
        });
        if (spilled.isEmpty() && recent.size() > 0 && from < recent.firstSequence()) {
            erasedParts.add(recent.firstNumber() / idsPerPart); // its file may begin with expired ids
        }
    }

    private void spillOldestPart() {
        long part = recent.firstNumber() / idsPerPart;
        long end = (part + 1) * idsPerPart;
        if (end >= recent.nextNumber()) {
            return;
        }
        DedupeTable.Entries entries = recent.entries(0, end);
        try {
            if (end > loaded) {
                files.writeAhead(part, context.progress().checkpointNumber() + 1, entries);
            }
        } catch (DiskFullException e) {
            return; // the next part tries again
        } catch (IOException e) {
            throw context.health().failWith(e);
        }
        trigger.spilled();
        spilled.add(entries);
        while (recent.firstNumber() < end) {
            recent.removeFirst();
        }
        coverage = coverage == Coverage.UNKNOWN
                ? Coverage.COMPLETE
                : coverage; // as the next start would conclude from the files
        context.progress().markDirty();
    }

    @Override
    public void removeFirst() {
        if (spilled.hasFirst()) {
            spilled.removeFirst();
        } else {
            recent.removeFirst();
        }
    }

    @Override
    public void forgetAll() {
        spilled.clear();
        recent.forgetAll();
    }

    @Override
    public long forEach(long fromSequence, int most, Visitor visitor) {
        int[] left = {most};
        long next = spilled.forEach(fromSequence, most, (sequence, date, ids, offset, length) -> {
            left[0]--;
            visitor.entry(sequence, date, ids, offset, length);
        });
        return next != 0 ? next : recent.forEach(fromSequence, left[0], visitor);
    }

    /** Whether these are all ids of the duplicate window; otherwise more must be read from the messages. */
    public boolean isComplete() {
        return coverage == Coverage.COMPLETE;
    }

    public void markComplete() {
        coverage = Coverage.COMPLETE;
    }

    /** Marks the ids as incomplete, because some are lost. */
    public void readAgain() {
        coverage = Coverage.DAMAGED;
    }

    // --- recovery

    /**
     * Reads what the checkpoints have written.
     *
     * @param checkpoint the last one; null if it is unknown, in which case the newest files are used, up to {@code lastSequence}
     */
    public void load(FoundFiles found, @Nullable CheckpointFile checkpoint, long lastSequence) throws IOException {
        long highest = files.find(found.messages(), checkpoint == null ? Long.MAX_VALUE : checkpoint.number());
        if (checkpoint == null) {
            context.progress().continueAfter(highest); // the next checkpoint needs a higher number
            coverage = Coverage.DAMAGED;
        } else if (checkpoint.number() == 0 || !files.pathsFrom(0).isEmpty()) {
            coverage = Coverage.COMPLETE;
        }
        spilled.open(found, checkpoint);
        if (!spilled.isEmpty()) {
            trigger.spilled();
            recent.continueAt(spilled.endPart() * idsPerPart);
        }
        for (Path path : files.pathsFrom(recent.nextNumber() / idsPerPart)) {
            load(path, checkpoint == null ? lastSequence : Long.MAX_VALUE);
        }
        written = isComplete() ? recent.nextNumber() : 0;
    }

    private void load(Path path, long lastSequence) throws IOException {
        IdPart part;
        try {
            part = files.read(path);
        } catch (DamagedFileException | NoSuchFileException e) {
            readAgain();
            context.damage()
                    .report(
                            RepairPart.IDS,
                            "Message ids are lost (" + e.getMessage() + "): those of stored messages are read again");
            return;
        }
        if (recent.size() == 0 && spilled.isEmpty()) {
            recent.continueAt(part.from());
            emptyAt = part.from();
        }
        if (part.from() != recent.nextNumber()) {
            readAgain();
        } else if (part.to() == part.from() || part.sequence(part.to() - 1) <= lastSequence) {
            loaded = part.to();
        }
        part.forEach(0, (sequence, date, ids, offset, length) -> {
            if (sequence <= lastSequence) { // a part that was written ahead may have ids that were never committed
                put(ids, offset, length, sequence, date);
            }
        });
    }

    /** Adds the id of a replayed record, unless it is present. */
    public void replay(byte[] record, int at) {
        int headers = at + RecordCodec.HEADER + RecordCodec.subjectLength(record, at);
        int end = headers + RecordCodec.headersLength(record, at);
        int start = HeaderLines.find(record, headers, end, ID_HEADER);
        if (start >= 0) {
            int length = HeaderLines.lineEnd(record, start, end) - start;
            replay(record, start, length, RecordCodec.sequence(record, at), RecordCodec.time(record, at));
        }
    }

    public void replay(byte[] id, int offset, int length, long sequence, long date) {
        if (sequence > lastSequence()) {
            put(id, offset, length, sequence, date);
        }
    }

    // --- checkpoints and exports

    public List<String> fileNames() {
        return files.pathsFrom(0).stream()
                .map(path -> String.valueOf(path.getFileName()))
                .toList();
    }

    /**
     * Collects what checkpoint {@code number} has to write, and adds the files that it supersedes to {@code obsolete}.
     *
     * @param messages the number of messages in the stream
     * @param bytes their size
     */
    public IdCheckpoint capture(long number, long messages, long bytes, List<Path> obsolete) {
        IdCheckpoint work = new IdCheckpoint();
        long next = recent.nextNumber();
        if (isMarked(messages, bytes) ? markedAt != next : recent.size() > 0 && written < next) {
            recentParts(written).forEach((part, entries) -> work.grown.put(files.assign(part, number), entries));
        }
        for (long part : erasedParts) {
            DedupeTable.Entries entries = recent.entries(part * idsPerPart, (part + 1) * idsPerPart);
            if (entries.count() > 0) {
                work.grown.put(files.assign(part, number), entries);
            }
        }
        erasedParts.clear();
        written = next;
        emptyAt = isEmpty() ? next : emptyAt;
        markedAt = isMarked(messages, bytes) ? next : -1;
        long first = spilled.isEmpty() ? recent.firstNumber() / idsPerPart : spilled.firstPart();
        files.retain(first, markedAt >= 0 ? first : isEmpty() ? -1 : (next - 1) / idsPerPart, obsolete);
        work.unsynced.addAll(files.takeUnsynced());
        work.index = spilled.snapshot();
        spilled.supersede(number, obsolete);
        return work;
    }

    /** Whether the next checkpoint deletes files with many expired ids. */
    public boolean hasExpiredFiles() {
        if (isEmpty()) {
            return files.firstPart() != Long.MAX_VALUE && recent.nextNumber() - emptyAt >= EXPIRED_MIN;
        }
        return files.firstPart() < (spilled.isEmpty() ? recent.firstNumber() / idsPerPart : spilled.firstPart());
    }

    private boolean isEmpty() {
        return recent.size() == 0 && spilled.isEmpty();
    }

    private boolean isMarked(long messages, long bytes) {
        return isEmpty() && isComplete() && (messages >= MARKED_MESSAGES || bytes >= MARKED_BYTES);
    }

    /** The parts in memory that have entries from a number on; an empty one if there are none at all. */
    private Map<Long, DedupeTable.Entries> recentParts(long from) {
        Map<Long, DedupeTable.Entries> parts = new TreeMap<>();
        long part = Math.max(from, recent.firstNumber()) / idsPerPart;
        do {
            parts.put(part, recent.entries(part * idsPerPart, (part + 1) * idsPerPart));
        } while (++part * idsPerPart < recent.nextNumber());
        return parts;
    }

    /** Takes back a checkpoint that was not written or not committed, so that the next one writes the same. */
    public void giveBack(IdCheckpoint work) {
        work.grown.values().forEach(entries -> written = Math.min(written, entries.from()));
        files.giveBack(work.unsynced);
        markedAt = -1;
    }

    /** The content of each part for another store. */
    public Map<Long, IdPart.Source> export(long asset, long messages, long bytes) {
        Map<Long, IdPart.Source> parts = new TreeMap<>();
        spilled.export(asset, parts);
        if (recent.size() > 0 || isMarked(messages, bytes)) {
            recentParts(0).forEach((part, entries) -> parts.put(part, () -> IdPart.encode(asset, entries)));
        }
        return parts;
    }

    /** The index of the spilled ids for another store; null if there are none. */
    public @Nullable MapSnapshot exportIndex() {
        return spilled.snapshot();
    }

    /** Installs finished background work, and frees the cached pages of an idle stream. To be called every few seconds. */
    public void maintain(boolean isIdle) {
        spilled.maintain(isIdle);
        if (spilled.isEmpty()) {
            trigger.measure(recent.bytes());
        }
    }

    public void close() {
        spilled.close();
        trigger.release();
    }
}
