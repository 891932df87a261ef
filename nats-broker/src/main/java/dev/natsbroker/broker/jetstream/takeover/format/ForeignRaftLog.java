package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The last snapshot of one of nats-server's Raft groups, and the commands after it. Blocks on disk I/O; not thread-safe.
 *
 * <pre>
 * snapshots/snap.TERM.INDEX   term u64 | index u64 | length u32 | peers | state | checksum u64
 * payload of a record         leader (8) | term u64 | commit, previous term and index (24) | entries u16 | entries × (length u32 | type | data)
 * data of a command, type 0   operation | arguments
 * </pre>
 */
final class ForeignRaftLog {
    /** Applies the commands of a log. */
    interface StateMachine {
        void restore(byte[] snapshot) throws IOException;

        void apply(int operation, FieldReader arguments) throws IOException;
    }

    private static final Pattern SNAPSHOT = Pattern.compile("snap\\.\\d+\\.(\\d{1,18})");
    private static final int COMMAND = 0;

    private final ForeignFolder folder;
    private long term;
    private long index;

    ForeignRaftLog(ForeignFolder folder) {
        this.folder = folder;
    }

    /** The term of the last entry that was replayed. */
    long term() {
        return term;
    }

    /** The index of the last entry that was replayed. */
    long index() {
        return index;
    }

    /** Replays all entries. The last may be uncommitted, but no client was told that they had failed. */
    void replay(StateMachine machine) throws IOException {
        Path snapshot = lastSnapshot();
        if (snapshot != null) {
            restore(snapshot, machine);
        }
        for (Map.Entry<Long, byte[]> record : readRecords().entrySet()) {
            FieldReader in = new FieldReader(folder.path(), record.getValue());
            in.require(record.getKey() == ++index, "lacks entry " + index);
            apply(in, machine);
        }
    }

    private @Nullable Path lastSnapshot() throws IOException {
        NavigableMap<Long, Path> snapshots = new TreeMap<>();
        for (Path file : folder.disk().list(folder.path().resolve("snapshots"))) {
            Matcher name = SNAPSHOT.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                snapshots.put(Long.parseLong(name.group(1)), file);
            }
        }
        return snapshots.isEmpty() ? null : snapshots.lastEntry().getValue();
    }

    private void restore(Path file, StateMachine machine) throws IOException {
        byte[] bytes = folder.read(file);
        int end = bytes.length - Long.BYTES;
        if (end <= 0
                || new HighwayHash(folder.name()).update(bytes, 0, end).digest()
                        != Bytes.wrap(bytes).getLong(end)) {
            throw new ForeignDamageException(file, "has a wrong checksum");
        }
        FieldReader in = new FieldReader(file, new ByteArrayInputStream(bytes, 0, end));
        term = in.fixed(Long.BYTES);
        index = in.fixed(Long.BYTES);
        in.skip(in.fixed(Integer.BYTES));
        byte[] state = in.rest();
        if (state.length > 0) {
            machine.restore(state);
        }
    }

    /** The records after the snapshot. A follower replaces those that a new leader does not have. */
    private NavigableMap<Long, byte[]> readRecords() throws IOException {
        NavigableMap<Long, byte[]> log = new TreeMap<>();
        for (ForeignBlock block : ForeignBlock.allOf(folder)) {
            ForeignRecords records = block.records();
            while (records.next()) {
                NewMessage record = records.message();
                log.remove(record.sequence);
                if (records.isMessage() && record.sequence > index) {
                    log.tailMap(record.sequence).clear();
                    log.put(
                            record.sequence,
                            Arrays.copyOfRange(
                                    record.payload, record.payloadOffset, record.payloadOffset + record.payloadLength));
                }
            }
            if (records.trailingBytes() > 0) {
                throw new ForeignDamageException(block.path(), "ends with a damaged entry");
            }
        }
        return log;
    }

    private void apply(FieldReader record, StateMachine machine) throws IOException {
        record.skip(Long.BYTES);
        term = record.fixed(Long.BYTES);
        record.skip(3 * Long.BYTES);
        for (long entries = record.fixed(Short.BYTES); entries > 0; entries--) {
            FieldReader entry = new FieldReader(folder.path(), record.bytes(record.fixed(Integer.BYTES)));
            if (entry.u8() == COMMAND) {
                machine.apply(entry.u8(), entry);
            }
        }
    }
}
