package dev.natsbroker.broker.jetstream.store.file.ids;

import dev.natsbroker.broker.jetstream.store.DedupeTable;
import dev.natsbroker.broker.jetstream.store.IdDigest;
import dev.natsbroker.broker.jetstream.store.MessageIdTable;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskMap;
import dev.natsbroker.broker.jetstream.store.file.lsm.MapSnapshot;
import dev.natsbroker.broker.jetstream.store.file.lsm.MapValue;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The oldest ids of a large duplicate window: whole parts, which stay in their files, and a {@link DiskMap} from id to sequence. Only the part that
 * expires next is in memory. The map is derived from the parts, and rebuilt if it is damaged. Owned by the stream's lane.
 *
 * <pre>
 *   header of the manifest:  number of the oldest entry u64 | lowest unexpired sequence u64 | last sequence of each part u64 …
 * </pre>
 */
final class SpilledIds {

    /** The key of the last sequence whose id is stored as a digest; no id begins like this. */
    private static final byte[] LAST_DIGEST = {'\r', '\n'};

    private final StoreContext context;
    private final IdFiles files;
    private final DiskMap map;
    private final int idsPerPart;
    private final MapValue value = new MapValue();

    /** The last sequence of each part, oldest first. */
    private final Deque<Long> lastSequences = new ArrayDeque<>();

    /** The number of the oldest entry. */
    private long head;

    /** Ids with a lower sequence have expired. */
    private long floor;

    private @Nullable IdPart headPart;

    /** Set by the thread of an export that could not read a part. */
    private volatile boolean isSuspect;

    SpilledIds(StoreContext context, IdFiles files, DiskMap map, int idsPerPart) {
        this.context = context;
        this.files = files;
        this.map = map;
        this.idsPerPart = idsPerPart;
    }

    boolean isEmpty() {
        return lastSequences.isEmpty();
    }

    long firstPart() {
        return head / idsPerPart;
    }

    /** The part after the last. */
    long endPart() {
        return firstPart() + lastSequences.size();
    }

    long size() {
        return hasFirst() ? endPart() * idsPerPart - head : 0;
    }

    long lastSequence() {
        return isEmpty() ? 0 : lastSequences.getLast();
    }

    /** Whether there is an entry. Loads the oldest part, and skips those that are damaged. */
    boolean hasFirst() {
        while (headPart == null && !isEmpty()) {
            headPart = read(firstPart());
            if (headPart == null) {
                dropFirstPart();
            }
        }
        return headPart != null;
    }

    long firstSequence() {
        return Objects.requireNonNull(headPart).sequence(head);
    }

    long firstDateNanos() {
        return Objects.requireNonNull(headPart).dateNanos(head);
    }

    void removeFirst() {
        floor = firstSequence() + 1;
        map.expireBelow(floor);
        if ((head + 1) % idsPerPart == 0) {
            dropFirstPart();
        } else {
            head++;
        }
    }

    private void dropFirstPart() {
        head = (firstPart() + 1) * idsPerPart;
        headPart = null;
        lastSequences.removeFirst();
        if (isEmpty()) {
            clear();
        }
        context.progress().markDirty(); // the next checkpoint deletes the file
    }

    void clear() {
        lastSequences.clear();
        headPart = null;
        floor = 0;
        map.clear();
    }

    private @Nullable IdPart read(long part) {
        try {
            return files.read(files.pathOf(part));
        } catch (IOException e) {
            context.requireDamage(files.pathOf(part), e);
            reportLoss(e);
            return null;
        }
    }

    /** A replica fetches all its ids from the others then. */
    private void reportLoss(IOException cause) {
        context.damage().report(RepairPart.IDS, "Up to " + idsPerPart + " message ids are lost: " + cause.getMessage());
        context.progress().markDirty();
        if (context.hasReplicas()) {
            context.log().assetDamaged(context.asset(), context.progress().isInGroup());
        }
    }

    /** Adds the content of each part for another store. */
    void export(long asset, Map<Long, IdPart.Source> parts) {
        for (long part = firstPart(); part < endPart(); part++) {
            Path path = files.pathOf(part);
            parts.put(part, () -> {
                try {
                    return files.read(path).encodeFor(asset);
                } catch (IOException e) {
                    isSuspect = true;
                    throw e;
                }
            });
        }
    }

    /** Takes over the rest of a part, which follows the last one and has its file. */
    void add(DedupeTable.Entries entries) {
        head = isEmpty() ? entries.from() : head;
        long[] last = {0};
        try {
            entries.forEach((sequence, date, ids, offset, length) -> index(sequence, ids, offset, length));
        } catch (UncheckedIOException e) {
            rebuild(Objects.requireNonNull(e.getCause()));
            failOn(() ->
                    entries.forEach((sequence, date, ids, offset, length) -> index(sequence, ids, offset, length)));
        }
        entries.forEach((sequence, date, ids, offset, length) -> last[0] = sequence);
        lastSequences.add(last[0]);
    }

    private void index(long sequence, byte[] id, int offset, int length) {
        try {
            map.put(id, offset, length, value.clear().add(sequence));
            if (IdDigest.isDigest(id, offset, length)) {
                map.put(LAST_DIGEST, 0, LAST_DIGEST.length, value.clear().add(sequence));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The last sequence whose id is stored as a digest, or 0. */
    long lastDigest() {
        return isEmpty() ? 0 : find(LAST_DIGEST, 0, LAST_DIGEST.length);
    }

    /** The sequence stored with an id in the form of {@link DedupeTable}, or 0. */
    long find(byte[] id, int offset, int length) {
        try {
            return map.get(id, offset, length, value) ? value.get(0) : 0;
        } catch (IOException e) {
            context.requireDamage(context.files().idRuns(), e);
            rebuild(e);
        }
        try {
            return map.get(id, offset, length, value) ? value.get(0) : 0;
        } catch (IOException e) {
            throw context.health().failWith(e);
        }
    }

    private void rebuild(IOException cause) {
        context.health().ensureAlive();
        context.damage().mended("The index of message ids is rebuilt: " + cause.getMessage());
        context.progress().markDirty();
        map.clear();
        map.expireBelow(floor);
        failOn(() -> forEach(
                0, Integer.MAX_VALUE, (sequence, date, ids, offset, length) -> index(sequence, ids, offset, length)));
    }

    private void failOn(Runnable work) {
        boolean outer = context.readErrors().repeatable(false);
        try {
            work.run();
        } catch (UncheckedIOException e) {
            throw context.health().failWith(Objects.requireNonNull(e.getCause()));
        } finally {
            context.readErrors().repeatable(outer);
        }
    }

    /** See {@link MessageIdTable#forEach}. */
    long forEach(long fromSequence, int most, MessageIdTable.Visitor visitor) {
        int left = most;
        long part = firstPart();
        for (long last : lastSequences) {
            IdPart content = last < fromSequence ? null : read(part);
            for (long number = Math.max(head, part * idsPerPart); content != null && number < content.to(); number++) {
                if (content.sequence(number) >= fromSequence) {
                    if (left-- == 0) {
                        return content.sequence(number);
                    }
                    content.visit(number, visitor);
                }
            }
            part++;
        }
        return 0;
    }

    /** Opens the parts that a checkpoint has spilled, unless its manifest or one of their files is missing. */
    void open(FoundFiles found, @Nullable CheckpointFile checkpoint) throws IOException {
        ByteBuffer header = map.open(found, context.asset(), checkpoint);
        if (header == null) {
            return;
        }
        head = header.getLong();
        floor = header.getLong();
        map.expireBelow(floor);
        while (header.hasRemaining()) {
            lastSequences.add(header.getLong());
        }
        if (!LongStream.range(firstPart(), endPart()).allMatch(files::has)) {
            clear();
        }
    }

    /** The index for a checkpoint or an export; null if no ids are spilled. */
    @Nullable
    MapSnapshot snapshot() {
        if (isEmpty()) {
            return null;
        }
        ByteBuffer header = Bytes.wrap(new byte[(2 + lastSequences.size()) * Long.BYTES])
                .putLong(head)
                .putLong(floor);
        lastSequences.forEach(header::putLong);
        return map.snapshot(header.array());
    }

    void supersede(long checkpoint, List<Path> obsolete) {
        map.supersede(checkpoint, !isEmpty(), obsolete);
    }

    void maintain(boolean isIdle) {
        if (isSuspect) {
            isSuspect = false;
            forEach(
                    0,
                    Integer.MAX_VALUE,
                    (sequence, date, ids, offset, length) -> {}); // reports the parts that are damaged
        }
        try {
            map.maintain();
        } catch (IOException e) {
            rebuild(e);
        }
        if (isIdle) {
            map.evictPages();
        }
    }

    void close() {
        map.close();
    }
}
