package dev.natsbroker.broker.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.unix.IovArray;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a chunk whose bytes were not copied, and are still in the buffer of the {@linkplain CurrentRead current read}. Owned by the
 * chunk's thread.
 */
final class Gaps {
    /** From this size, a copy costs more than two additional parts in a gathering write. */
    static final int BYTES_MIN = 2 << 10;

    private final int[] starts;
    private final int[] sourceStarts;
    private final int[] lengths;
    private int count;
    private @Nullable ByteBuf source;

    /** Creates the gaps of a chunk of {@code capacity} bytes. */
    Gaps(int capacity) {
        int countMax = capacity / BYTES_MIN;
        starts = new int[countMax];
        sourceStarts = new int[countMax];
        lengths = new int[countMax];
    }

    int count() {
        return count;
    }

    /** Adds a gap of {@code length} bytes at {@code start}, backed by {@code read} at {@code sourceStart}. */
    void add(int start, ByteBuf read, int sourceStart, int length) {
        source = read;
        starts[count] = start;
        sourceStarts[count] = sourceStart;
        lengths[count] = length;
        count++;
    }

    /** Adds the first {@code length} bytes of {@code chunk} to {@code parts}, with the read bytes in place of each gap. */
    void gather(ByteBuf chunk, int length, IovArray parts) {
        int at = 0;
        for (int i = 0; i < count; i++) {
            parts.add(chunk, at, starts[i] - at);
            parts.add(source, sourceStarts[i], lengths[i]);
            at = starts[i] + lengths[i];
        }
        parts.add(chunk, at, length - at);
    }

    /** Copies the bytes into {@code chunk}, and removes all gaps. */
    void fill(ByteBuf chunk) {
        for (int i = 0; i < count; i++) {
            chunk.setBytes(starts[i], source, sourceStarts[i], lengths[i]);
        }
        clear();
    }

    void clear() {
        count = 0;
        source = null;
    }
}
