package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.s2.S2Encoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Compresses the blocks of a {@link CompressedSegment}. Each is one chunk of framed S2, with a checksum, of its content after {@link RecordDeltas}.
 * Used by one thread.
 */
public final class BlockEncoder {
    public static final int BLOCK_BYTES_MAX = S2Encoder.INPUT_MAX;

    private final S2Encoder encoder = new S2Encoder();
    private final RecordDeltas deltas = new RecordDeltas();

    /** The compressed file for the first {@code length} bytes of a segment. */
    public byte[] fileOf(byte[] content, int length, int blockBytes) {
        List<BlockTable.Block> blocks = new ArrayList<>();
        int record = SegmentHeader.SIZE;
        int at = SegmentHeader.SIZE;
        while (at < length) {
            while (record < at) {
                record = RecordDeltas.next(content, record, length);
            }
            int bytes = Math.min(blockBytes, length - at);
            blocks.add(block(content, at, bytes, Math.min(record - at, bytes)));
            at += bytes;
        }
        return BlockTable.of(content, length, blockBytes, blocks).fileOf(blocks);
    }

    BlockTable.Block block(byte[] content, int at, int length, int firstRecord) {
        System.arraycopy(content, at, encoder.input(), 0, length);
        deltas.apply(encoder.input(), firstRecord, length);
        int encoded = encoder.encodeForStorage(length);
        return new BlockTable.Block(Arrays.copyOf(encoder.output(), encoded), firstRecord);
    }
}
