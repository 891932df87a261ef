package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What an index says about the messages. It is more than a cache, because limits remove messages without a tombstone. After a kill it is out of
 * date, but still right about what it calls deleted. All numbers are varints:
 *
 * <pre>
 * index.db  0b | version | totals | subjects | blocks | last block | checksum of its last record u64 | checksum u64
 *   totals  messages | bytes | first sequence | time | last sequence | time
 *   subject length | subject | messages | first block | last block (before version 4 only with several messages)
 *   block   number | bytes | first | time | last | time | deleted | TTLs (version 2) | schedules (3) | set, if any is deleted
 * N.idx     16 | version | totals | deleted | checksum of the last record u64 | offsets from the first sequence, or a set
 * </pre>
 */
final class ForeignIndex {
    static final int STATE_MAGIC = 0x16;

    private static final int MAGIC = 0x0b;
    private static final int VERSION_MAX = 4;

    private final Map<Long, Long> firstOfBlock = new HashMap<>();
    private final SequenceBits deleted = new SequenceBits();
    private long first;
    private long lastChecksum;

    long messages;
    long bytes;
    long last;
    long lastTimeNanos;

    /** The block that was being written; 0 without an index. */
    long lastBlock;

    /** Reads the {@code index.db} of nats-server 2.10 and later. */
    static ForeignIndex ofStream(ForeignFolder folder, Path path) throws IOException {
        try (DiskFile file = folder.disk().openExisting(path)) {
            long end = file.size() - Long.BYTES;
            if (end <= 0 || !hasChecksum(file, end, new HighwayHash(folder.name()))) {
                throw new ForeignDamageException(path, "has a wrong checksum");
            }
            // It stays plain when nats-server encrypts a store.
            ForeignKey key = folder.key();
            boolean isSealed = key != null && isIndex(key.openStream(file, end));
            ForeignIndex index = new ForeignIndex();
            index.readStream(
                    path,
                    new FieldReader(
                            path,
                            key != null && isSealed
                                    ? key.openStream(file, end)
                                    : new FileRangeInput(file, 0, end, null)));
            return index;
        }
    }

    private static boolean hasChecksum(DiskFile file, long end, HighwayHash checksum) throws IOException {
        FileRangeInput in = new FileRangeInput(file, 0, end, null);
        for (byte[] chunk = in.nextChunk(); chunk.length > 0; chunk = in.nextChunk()) {
            checksum.update(chunk, 0, chunk.length);
        }
        return checksum.digest()
                == Bytes.wrap(new FileRangeInput(file, end, end + Long.BYTES, null).nextChunk())
                        .getLong();
    }

    /** Allows for some later versions, which have to be recognized in order to be rejected. */
    private static boolean isIndex(InputStream in) throws IOException {
        return in.read() == MAGIC && in.read() <= 2 * VERSION_MAX;
    }

    private void readStream(Path path, FieldReader in) throws IOException {
        in.require(in.u8() == MAGIC, "is not an index");
        int version = in.u8();
        if (version < 1 || version > VERSION_MAX) {
            throw TakeoverException.unknownVersion(path, "version " + version);
        }
        readTotals(in);
        for (long subjects = in.count(); subjects > 0; subjects--) {
            in.skip(in.count());
            in.skipVarints(in.varint() > 1 || version >= 4 ? 2 : 1);
        }
        for (long blocks = in.count(); blocks > 0; blocks--) {
            readBlock(in, version);
        }
        lastBlock = in.count();
        lastChecksum = in.fixed(Long.BYTES);
    }

    private void readTotals(FieldReader in) throws IOException {
        messages = in.count();
        bytes = in.count();
        first = in.varint() & ForeignRecords.SEQUENCE_MASK;
        in.skipVarints(1);
        last = in.varint() & ForeignRecords.SEQUENCE_MASK;
        lastTimeNanos = in.signedVarint();
    }

    private void readBlock(FieldReader in, int version) throws IOException {
        long number = in.varint();
        in.skipVarints(1);
        firstOfBlock.put(number, in.varint() & ForeignRecords.SEQUENCE_MASK);
        in.skipVarints(3);
        long deletions = in.count();
        in.skipVarints(Math.min(version, 3) - 1);
        if (deletions > 0) {
            deleted.addEncoded(in);
        }
    }

    /** Reads the index of one block of nats-server 2.9. It has no checksum, so its numbers must add up. */
    static ForeignIndex ofBlock(ForeignBlock block) throws IOException {
        byte[] file = block.folder().read(block.index());
        ForeignIndex index = new ForeignIndex();
        if (file.length > 0) {
            ForeignKey key = block.key();
            index.readOfBlock(new FieldReader(
                    block.index(), key == null ? file : Objects.requireNonNullElse(key.openWithOwnNonce(file), file)));
            index.lastBlock = block.number();
        }
        return index;
    }

    private void readOfBlock(FieldReader in) throws IOException {
        in.require(in.u8() == STATE_MAGIC, "is not an index");
        int version = in.u8();
        readTotals(in);
        long deletions = in.count();
        lastChecksum = in.fixed(Long.BYTES);
        in.require(
                last == 0 || messages <= last + 1 - first && messages + deletions >= last + 1 - first,
                "has inconsistent totals");
        if (version > 1 && deletions > 0) {
            deleted.addEncoded(in);
        }
        // Entries below the first sequence are counted, but not written.
        for (long i = last + 1 - first - messages; version == 1 && deletions > 0 && i > 0; i--) {
            deleted.add(first + in.varint());
        }
    }

    /** The lowest sequence of a block that may be live. */
    long firstOf(ForeignBlock block) {
        return Math.max(first, firstOfBlock.getOrDefault(block.number(), 0L));
    }

    boolean isDeleted(long sequence) {
        return deleted.contains(sequence);
    }

    /** Whether this index was written after the last record of the stream, which {@code records} has passed. */
    boolean endsWith(ForeignBlock block, ForeignRecords records) {
        return lastBlock == block.number() && (records.lastChecksum() == lastChecksum || records.lastChecksum() == 0);
    }

    /** A set of sequences that takes a bit for each where they are dense. Not thread-safe. */
    static final class SequenceBits {
        private static final int PAGE = 2048;

        /** About a tenth of the heap. An archive comes from a client, and may scatter its sequences on purpose. */
        private static final long PAGES_MAX = HeapPlan.foreignSequences() / 512;

        private final Map<Long, BitSet> pages = new HashMap<>();

        void add(long sequence) throws TakeoverException {
            if (pages.size() > PAGES_MAX) {
                throw new TakeoverException("the deleted messages of a stream are scattered over more than "
                        + PAGES_MAX * PAGE + " sequences: give the JVM a larger heap (-Xmx)");
            }
            pages.computeIfAbsent(Math.floorDiv(sequence, PAGE), page -> new BitSet())
                    .set(Math.floorMod(sequence, PAGE));
        }

        void remove(long sequence) {
            BitSet page = pageOf(sequence);
            if (page != null) {
                page.clear(Math.floorMod(sequence, PAGE));
            }
        }

        boolean contains(long sequence) {
            BitSet page = pageOf(sequence);
            return page != null && page.get(Math.floorMod(sequence, PAGE));
        }

        private @Nullable BitSet pageOf(long sequence) {
            return pages.isEmpty() ? null : pages.get(Math.floorDiv(sequence, PAGE));
        }

        /** Adds a set in nats-server's encoding: {@code 16 | version | nodes u32 | members u32 | nodes × (base u64 | bits | u16)}. */
        void addEncoded(FieldReader in) throws IOException {
            in.require(in.u8() == ForeignIndex.STATE_MAGIC, "has an invalid set of deleted messages");
            int nodeBytes = in.u8() == 1 ? 512 : 256;
            long nodes = in.fixed(Integer.BYTES);
            in.skip(Integer.BYTES);
            for (long node = 0; node < nodes; node++) {
                long base = in.fixed(Long.BYTES);
                BitSet bits = BitSet.valueOf(in.bytes(nodeBytes));
                for (int bit = bits.nextSetBit(0); bit >= 0; bit = bits.nextSetBit(bit + 1)) {
                    add(base + bit);
                }
                in.skip(Short.BYTES);
            }
        }
    }
}
