package dev.natsbroker.broker.jetstream.takeover.format;

import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A set of sequences that takes a bit for each where they are dense. Not thread-safe. */
final class SequenceBits {
    private static final int PAGE = 2048;

    /** About a tenth of the heap. An archive comes from a client, and may scatter its sequences on purpose. */
    private static final long PAGES_MAX = Runtime.getRuntime().maxMemory() / 4_096;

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
