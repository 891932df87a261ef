package dev.natsbroker.broker.jetstream.store.file.metadata;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.DedupeTable;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles.PartName;
import dev.natsbroker.broker.jetstream.store.file.state.DamageLog;
import dev.natsbroker.broker.message.HeaderLines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Persists a stream's message ids, which outlive the messages. Ids since the last checkpoint are recovered from the message records in
 * the journal. Entries are numbered consecutively; each range of numbers (a part) is one file, rewritten as long as it grows, and
 * removed when all its ids have expired. Owned by the stream's lane.
 *
 * <pre>
 *   body of a {@link FileFrame}:
 *   number of the first entry u64 | entries n u32 | n × (sequence u64 | date i64 | length u32 | id)
 * </pre>
 */
public final class IdFiles {
    private static final byte[] ID_HEADER = "Nats-Msg-Id:".getBytes(StandardCharsets.US_ASCII);

    /** The number of entries in one file. */
    public static final int PART = 1 << 14;

    private static final int FIXED = 12;
    private static final int ENTRY = 20;

    /** A file to be written; the entries are encoded by the writing thread. */
    public record NewPart(Path path, long asset, DedupeTable.Entries entries) {
        public byte[] encode() {
            int length = Math.toIntExact(FIXED + (long) ENTRY * entries.count() + entries.idBytes());
            byte[] bytes = FileFrame.allocate(FileFrame.IDS, asset, length);
            ByteBuffer body = new FileFrame(FileFrame.IDS, asset, bytes).body();
            body.putLong(entries.from()).putInt(entries.count());
            entries.forEach((sequence, date, ids, offset, idLength) ->
                    body.putLong(sequence).putLong(date).putInt(idLength).put(ids, offset, idLength));
            return FileFrame.seal(bytes);
        }
    }

    /** The seed is random, so that no client can choose ids that collide. No stored data depends on it. */
    private final DedupeTable table =
            new DedupeTable(ThreadLocalRandom.current().nextLong());

    private final StreamFiles files;
    private final long asset;
    private final DamageLog damage;
    /** Parts that have a file, with the checkpoint that wrote it. */
    private final TreeMap<Long, Long> parts = new TreeMap<>();

    /** Entries before this number are in files. */
    private long written;

    private boolean complete;

    IdFiles(StreamFiles files, long asset, DamageLog damage) {
        this.files = files;
        this.asset = asset;
        this.damage = damage;
    }

    public DedupeTable table() {
        return table;
    }

    public List<String> fileNames() {
        List<String> names = new ArrayList<>();
        parts.forEach((part, checkpoint) ->
                names.add(String.valueOf(files.ids(part, checkpoint).getFileName())));
        return names;
    }

    /** Whether the table holds all ids of the duplicate window; otherwise more must be read from the messages. */
    public boolean isComplete() {
        return complete;
    }

    /** Marks the ids as incomplete, because some are lost. */
    public void readAgain() {
        complete = false;
    }

    /**
     * Reads what checkpoint {@code number} and those before it have written.
     *
     * @param present the files in the message directory
     * @param number the last checkpoint, or {@link Long#MAX_VALUE} if unknown, in which case the newest files are used
     * @return the highest number of a checkpoint that has left files
     */
    long load(Disk disk, List<Path> present, long number) throws IOException {
        List<PartName> found = new ArrayList<>();
        long highest = 0;
        for (Path path : present) {
            PartName name = StreamFiles.idsName(path);
            if (name != null) {
                found.add(name);
                highest = Math.max(highest, name.checkpoint());
                if (name.checkpoint() <= number) {
                    parts.merge(name.part(), name.checkpoint(), Math::max);
                }
            }
        }
        boolean removed = false;
        for (PartName name : found) {
            if (!Long.valueOf(name.checkpoint()).equals(parts.get(name.part()))) {
                disk.delete(files.ids(name.part(), name.checkpoint()));
                removed = true;
            }
        }
        if (removed) {
            disk.syncDirectory(files.messages()); // a later checkpoint of the same number must not find them again
        }
        complete = number == 0 || !parts.isEmpty() && number != Long.MAX_VALUE;
        for (Map.Entry<Long, Long> part : parts.entrySet()) {
            load(disk, files.ids(part.getKey(), part.getValue()));
        }
        written = complete ? table.nextNumber() : 0;
        return highest;
    }

    private void load(Disk disk, Path path) throws IOException {
        try {
            FileFrame frame = FileFrame.read(disk, path, FileFrame.IDS);
            ByteBuffer body = frame.body();
            long first = body.getLong();
            if (frame.asset() != asset) {
                throw new DamagedFileException(path + " belongs to another stream");
            }
            if (table.size() == 0) {
                table.continueAt(first);
            }
            complete &= first == table.nextNumber();
            for (int count = body.getInt(); count > 0; count--) {
                long sequence = body.getLong();
                long date = body.getLong();
                int length = body.getInt();
                table.put(frame.bytes(), FileFrame.BODY + body.position(), length, sequence, date);
                body.position(body.position() + length);
            }
        } catch (DamagedFileException | NoSuchFileException e) {
            complete = false;
            damage.report(
                    RepairPart.IDS,
                    "Message ids are lost (" + e.getMessage() + "): those of stored messages are read again");
        }
    }

    /** Adds the id of a replayed record, unless it is present. */
    void replay(byte[] record, int at) {
        int headers = at + RecordCodec.HEADER + RecordCodec.subjectLength(record, at);
        int end = headers + RecordCodec.headersLength(record, at);
        int start = HeaderLines.find(record, headers, end, ID_HEADER);
        if (start >= 0) {
            int length = HeaderLines.lineEnd(record, start, end) - start;
            replay(record, start, length, RecordCodec.sequence(record, at), RecordCodec.time(record, at));
        }
    }

    public void replay(byte[] id, int offset, int length, long sequence, long date) {
        if (sequence > table.lastSequence()) {
            table.put(id, offset, length, sequence, date);
        }
    }

    /** Collects the files that checkpoint {@code number} has to write, and adds those that it supersedes to {@code obsolete}. */
    public List<NewPart> capture(long number, List<Path> obsolete) {
        List<NewPart> grown = new ArrayList<>();
        long next = table.nextNumber();
        for (long part = Math.max(written, table.firstNumber()) / PART; part * PART < next && written < next; part++) {
            DedupeTable.Entries entries = table.entries(part * PART, (part + 1) * PART);
            if (entries.count() > 0) {
                Long before = parts.put(part, number);
                if (before != null) {
                    obsolete.add(files.ids(part, before));
                }
                grown.add(new NewPart(files.ids(part, number), asset, entries));
            }
        }
        written = next;
        long needed = table.size() == 0 ? Long.MAX_VALUE : table.firstNumber() / PART;
        while (!parts.isEmpty() && parts.firstKey() < needed) {
            Map.Entry<Long, Long> gone = parts.pollFirstEntry();
            obsolete.add(files.ids(gone.getKey(), gone.getValue()));
        }
        return grown;
    }

    /** Takes back files that were not written or not committed, so that the next checkpoint writes their entries again. */
    public void giveBack(List<NewPart> grown) {
        if (!grown.isEmpty()) {
            written = Math.min(written, grown.get(0).entries().from());
        }
    }
}
