package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.Varints;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Writes a sorted run in bounded memory. Each page is followed by its checksum. Used by one background thread, once.
 *
 * <pre>
 *   run         partitions | directory page
 *   partition   data pages | index page | pages of its {@link BloomFilter}
 *
 *   entry of the index page       a key above the data page → its number, offset, length
 *   entry of the directory page   a key above the partition → the offset and length of its index page, its data pages, its filter's words
 * </pre>
 */
final class RunWriter {

    private static final int PARTITION_KEYS = 1 << 16;
    private static final int BUFFER_BYTES = 128 << 10;

    /** One sync of a large file would delay the syncs of the journal. */
    private static final int SYNC_BYTES = 8 << 20;

    private final RunFiles files;
    private final long id;
    private final DiskFile file;
    private final int pageBytes;
    private final PageBuilder data = new PageBuilder();
    private final PageBuilder index = new PageBuilder();
    private final PageBuilder directory = new PageBuilder();
    private final MapValue value = new MapValue();

    private ByteBuffer buffer = Bytes.wrap(new byte[0]);
    private long written;
    private long synced;
    private long entries;
    private long highest;

    /** The hashes of the keys in the open partition. */
    private int[] hashes = new int[64];

    private int keys;
    private int dataPages;

    RunWriter(RunFiles files, long id, DiskFile file) {
        this.files = files;
        this.id = id;
        this.file = file;
        this.pageBytes = files.memory().options().pageBytes();
    }

    void add(KeyCursor entry) throws IOException {
        if (data.length() >= pageBytes) {
            byte[] bound = data.boundBefore(entry);
            endDataPage(bound);
            if (index.length() >= pageBytes || keys >= PARTITION_KEYS) {
                endPartition(bound);
            }
        }
        data.add(entry);
        if (keys == hashes.length) {
            hashes = Arrays.copyOf(hashes, keys * 2);
        }
        hashes[keys++] = files.hash(entry.key, entry.keyOffset, entry.keyLength);
        entries++;
        if (entry.valueLength > 0) {
            highest = Math.max(highest, Varints.get(entry.value, entry.valueOffset));
        }
    }

    /** Completes and syncs the file. */
    RunInfo finish() throws IOException {
        if (!data.isEmpty()) {
            byte[] bound = data.lastBound();
            endDataPage(bound);
            endPartition(bound);
        }
        ByteBuffer page = directory.finish();
        RunInfo info = new RunInfo(id, entries, highest, position(), page.remaining());
        append(page);
        writeBuffer();
        file.force();
        return info;
    }

    private void endDataPage(byte[] bound) throws IOException {
        ByteBuffer page = data.finish();
        index.add(bound, value.clear().add(dataPages++).add(position()).add(page.remaining()));
        append(page);
    }

    private void endPartition(byte[] bound) throws IOException {
        ByteBuffer page = index.finish();
        int words = BloomFilter.wordsFor(keys);
        directory.add(
                bound,
                value.clear()
                        .add(position())
                        .add(page.remaining())
                        .add(dataPages)
                        .add(words));
        append(page);
        appendFilter(words);
        keys = 0;
        dataPages = 0;
    }

    private void appendFilter(int words) throws IOException {
        byte[] filter = new byte[words * Long.BYTES];
        for (int i = 0; i < keys; i++) {
            int at = BloomFilter.wordOf(hashes[i], words) * Long.BYTES;
            Bytes.putLong(filter, at, Bytes.getLong(filter, at) | BloomFilter.bitsOf(hashes[i]));
        }
        int step = BloomFilter.PAGE_WORDS * Long.BYTES;
        for (int at = 0; at < filter.length; at += step) {
            append(ByteBuffer.wrap(filter, at, Math.min(step, filter.length - at)));
        }
    }

    private long position() {
        return written + buffer.position();
    }

    private void append(ByteBuffer page) throws IOException {
        int checksum = files.checksum(id, position(), page);
        int length = page.remaining() + Integer.BYTES;
        if (buffer.remaining() < length) {
            buffer = Bytes.wrap(new byte[buffer.capacity() * 2 + length]).put(buffer.flip());
        }
        buffer.put(page).putInt(checksum);
        if (buffer.position() >= BUFFER_BYTES) {
            writeBuffer();
        }
    }

    private void writeBuffer() throws IOException {
        int length = buffer.position();
        file.write(buffer.flip(), written);
        buffer.clear();
        written += length;
        if (written - synced >= SYNC_BYTES) {
            file.force();
            synced = written;
        }
    }
}
