package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.jetstream.journal.JournalLoss;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file with the journal entries of one stream. It records the calls of a replay, so that a later start can repeat them. Big-endian.
 *
 * <pre>
 *   record       length u32 | CRC-32C u32 | kind u8 | type u8 | first u64 | second u64 | bytes
 *
 *   kind         type                 first      second
 *   BEGIN        flags of the loss    keptAt     unknown bytes
 *   ENTRY        the entry's          position
 *   SALVAGE      the entry's          position   1 if entries are missing there
 *   END_SALVAGE                       lost       unknown
 *   END
 * </pre>
 */
record KeptEntries(Disk disk, Path path) {
    private static final byte BEGIN = 1;
    private static final byte ENTRY = 2;
    private static final byte SALVAGE = 3;
    private static final byte END_SALVAGE = 4;
    private static final byte END = 5;

    private static final int DAMAGED = 1;
    private static final int LACKS_END = 2;
    private static final int FIELDS_BYTES = 2 + 2 * Long.BYTES;

    /**
     * What a file holds.
     *
     * @param keptAt the start position of the server that wrote it
     * @param subject that of its first message, or empty; the journal does not have the stream's name
     * @param isIntact whether the file can be read to its end
     */
    record Summary(long keptAt, JournalLoss loss, long messages, String subject, boolean isIntact) {}

    private record Call(byte kind, byte type, long first, long second, ByteBuffer bytes) {
        void repeatOn(JournaledAsset asset) {
            switch (kind) {
                case ENTRY -> asset.replay(type, bytes.array(), bytes.position(), bytes.remaining(), first);
                case SALVAGE ->
                    asset.salvage(type, bytes.array(), bytes.position(), bytes.remaining(), first, second != 0);
                case END_SALVAGE -> asset.endSalvage(first, second);
                default -> {}
            }
        }

        JournalLoss loss() {
            return new JournalLoss((type & DAMAGED) != 0, (type & LACKS_END) != 0, second);
        }

        String subject() {
            int length = RecordCodec.subjectLength(bytes.array(), bytes.position());
            return new String(bytes.array(), bytes.position() + RecordCodec.HEADER, length, StandardCharsets.UTF_8);
        }
    }

    Summary summarize() throws IOException {
        try (Reader reader = new Reader(disk.openExisting(path))) {
            Call begin = reader.next();
            long messages = 0;
            String subject = "";
            for (Call call = begin; begin != null && call != null; call = reader.next()) {
                if (call.kind == END) {
                    return new Summary(begin.first, begin.loss(), messages, subject, true);
                }
                if (call.kind == ENTRY && call.type == JournalEntries.APPEND && messages++ == 0) {
                    subject = call.subject();
                }
            }
            return new Summary(
                    begin == null ? Long.MAX_VALUE : begin.first,
                    new JournalLoss(true, true, 0),
                    messages,
                    subject,
                    false);
        }
    }

    /** Repeats the calls, up to the first that is damaged. */
    void replay(JournaledAsset asset) throws IOException {
        try (Reader reader = new Reader(disk.openExisting(path))) {
            for (Call call = reader.next(); call != null; call = reader.next()) {
                call.repeatOn(asset);
            }
        }
    }

    private static final class Reader implements AutoCloseable {
        private final DiskFile file;
        private long offset;

        Reader(DiskFile file) {
            this.file = file;
        }

        /** Null at the end of the file, and at damage. */
        @Nullable
        Call next() throws IOException {
            int length = read(Integer.BYTES).getInt();
            if (length < Integer.BYTES + FIELDS_BYTES || length > file.size() - offset) {
                return null;
            }
            ByteBuffer bytes = read(length);
            return bytes.getInt() == SmallFiles.checksum(bytes)
                    ? new Call(bytes.get(), bytes.get(), bytes.getLong(), bytes.getLong(), bytes)
                    : null;
        }

        private ByteBuffer read(int length) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate(length);
            offset += file.read(bytes, offset);
            return bytes.clear();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    /** Takes the place of a missing stream in a replay. It holds no file open, because thousands may be missing. Owned by the recovering thread. */
    static final class Recorder implements JournaledAsset {
        private static final int BUFFER_BYTES = 16 << 10;

        private final KeptEntries target;
        private final long asset;
        private ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        private long lastPosition;

        Recorder(KeptEntries target, long asset, long keptAt, JournalLoss loss) {
            this.target = target;
            this.asset = asset;
            int flags = (loss.isDamaged() ? DAMAGED : 0) | (loss.lacksItsEnd() ? LACKS_END : 0);
            add(new Call(BEGIN, (byte) flags, keptAt, loss.unknownBytes(), ByteBuffer.allocate(0)));
        }

        @Override
        public long assetId() {
            return asset;
        }

        @Override
        public void replay(byte type, byte[] bytes, int offset, int length, long position) {
            lastPosition = position;
            add(new Call(ENTRY, type, position, 0, ByteBuffer.wrap(bytes, offset, length)));
        }

        @Override
        public boolean salvage(byte type, byte[] bytes, int offset, int length, long position, boolean isMissing) {
            add(new Call(SALVAGE, type, position, isMissing ? 1 : 0, ByteBuffer.wrap(bytes, offset, length)));
            return false; // only the stream can tell
        }

        @Override
        public void endSalvage(long lost, long unknown) {
            add(new Call(END_SALVAGE, (byte) 0, lost, unknown, ByteBuffer.allocate(0)));
        }

        @Override
        public boolean isDirty() {
            return false;
        }

        @Override
        public CheckpointWork checkpoint(long position) {
            throw new IllegalStateException("A missing stream has no checkpoint");
        }

        /** Completes and syncs the file; returns the position of its last entry. */
        long finish() {
            add(new Call(END, (byte) 0, 0, 0, ByteBuffer.allocate(0)));
            flush(true);
            return lastPosition;
        }

        private void add(Call call) {
            ByteBuffer content = ByteBuffer.allocate(FIELDS_BYTES + call.bytes.remaining());
            content.put(call.kind)
                    .put(call.type)
                    .putLong(call.first)
                    .putLong(call.second)
                    .put(call.bytes);
            byte[] checked = SmallFiles.withChecksum(content.flip()).array();
            buffer.writeBytes(
                    ByteBuffer.allocate(Integer.BYTES).putInt(checked.length).array());
            buffer.writeBytes(checked);
            if (buffer.size() >= BUFFER_BYTES) {
                flush(false);
            }
        }

        private void flush(boolean syncs) {
            try (DiskFile file = target.disk.open(target.path)) {
                file.write(ByteBuffer.wrap(buffer.toByteArray()), file.size());
                if (syncs) {
                    file.force();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            buffer = new ByteArrayOutputStream();
        }
    }
}
