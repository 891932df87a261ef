package dev.natsbroker.broker.jetstream.store.file.format;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes a copy of a {@link CompressedSegment} in which some ranges of the content are replaced. The offsets in the content stay, and so the index
 * stays valid. The other blocks are copied as they are, even damaged ones. Used by one thread, once.
 */
public final class BlockRewrite {
    private final CompressedSegment source;
    private final BlockTable table;

    /** The new contents, by the numbers of their blocks. */
    private final Map<Integer, byte[]> changed = new HashMap<>();

    public BlockRewrite(CompressedSegment source) {
        this.source = source;
        this.table = source.table();
    }

    /** Replaces the content at an offset after the header. A damaged block there becomes zeros, because it may still hold the former bytes. */
    public void put(byte[] bytes, int offset) throws IOException {
        int end = (int) Math.min((long) offset + bytes.length, table.contentLength());
        int at = offset;
        while (at < end) {
            int block = table.blockAt(at);
            int from = at - table.contentStart(block);
            int length = Math.min(end - at, table.contentBytes(block) - from);
            putInBlock(block, from, Arrays.copyOfRange(bytes, at - offset, at - offset + length));
            at += length;
        }
    }

    private void putInBlock(int block, int at, byte[] part) throws IOException {
        byte[] content = changed.get(block);
        if (content == null) {
            content = new byte[table.contentBytes(block)];
            if (source.unpack(block, content) && Arrays.equals(content, at, at + part.length, part, 0, part.length)) {
                return;
            }
            changed.put(block, content);
        }
        System.arraycopy(part, 0, content, at, part.length);
    }

    /** Whether the copy would differ from the file. */
    public boolean hasChanges() {
        return !changed.isEmpty();
    }

    /** The new file. */
    public byte[] file() throws IOException {
        BlockEncoder encoder = new BlockEncoder();
        List<BlockTable.Block> blocks = new ArrayList<>();
        for (int block = 0; block < table.blocks(); block++) {
            byte[] content = changed.get(block);
            int firstRecord = table.firstRecord(block);
            blocks.add(
                    content == null
                            ? new BlockTable.Block(source.stored(block), firstRecord)
                            : encoder.block(content, 0, content.length, firstRecord));
        }
        return BlockTable.of(table.header(), table.contentLength(), table.blockBytes(), blocks)
                .fileOf(blocks);
    }
}
