package dev.natsbroker.broker.s2;

import java.util.Arrays;

/**
 * Compresses blocks to chunks of {@linkplain S2Frame framed} S2, from its {@link #input} to its {@link #output}. Chunks are independent, so
 * one encoder can serve many streams. Not thread-safe.
 */
public final class S2Encoder {
    /** The most plain bytes in a chunk; each position fits into a {@code char}. */
    public static final int INPUT_MAX = 1 << 16;

    private static final int WORTHWHILE_BYTES = 32;
    private static final int MATCH_MIN = 4;
    /** A match of this length ends the search, and the positions in it are not indexed. */
    private static final int LONG_MATCH = 256;

    private static final int HASH_BITS_MAX = 14;
    private static final long HASH_FACTOR = 0x9e3779b97f4a7c15L;
    private static final int BETTER_TRIES = 4;
    private static final int BEST_TRIES = 32;

    private final byte[] in = new byte[INPUT_MAX];
    private final byte[] out = new byte[INPUT_MAX + INPUT_MAX / 6];
    private final S2Tags tags = new S2Tags(out);
    /** The last position of each hash. */
    private final char[] latest = new char[1 << HASH_BITS_MAX];
    /** For each indexed position, the one before it with the same hash. */
    private final char[] previous = new char[INPUT_MAX];

    private int size;
    private int hashShift;
    /** The input before this position has been written. */
    private int written;
    /** The next position to index. */
    private int indexed;
    /** Where the result of {@link #longestMatch} begins. */
    private int matchStart;

    /** The chunk that begins a stream. */
    public static byte[] identifier() {
        byte[] chunk = new byte[S2Frame.HEADER_LENGTH + S2Frame.S2_ID.length];
        Unaligned.putInt(chunk, 0, S2Frame.S2_ID.length << 8 | S2Frame.STREAM_ID);
        System.arraycopy(S2Frame.S2_ID, 0, chunk, S2Frame.HEADER_LENGTH, S2Frame.S2_ID.length);
        return chunk;
    }

    /** The array that the caller fills. */
    public byte[] input() {
        return in;
    }

    /** The array that begins with the last chunk. */
    public byte[] output() {
        return out;
    }

    /** Makes a chunk of the first {@code length} bytes of the input, and returns its length, which is at most eight bytes more. */
    public int encode(int length, S2Level level) {
        boolean isPlain = level == S2Level.UNCOMPRESSED || length < WORTHWHILE_BYTES;
        return frame(length, isPlain ? Integer.MAX_VALUE : compress(length, level));
    }

    /** Like {@link #encode}. Takes a tenth more time than {@link S2Level#FAST}, and makes JSON up to a seventh smaller. */
    public int encodeForStorage(int length) {
        begin(length);
        writeLongOrShortMatches();
        return frame(length, end());
    }

    /** Keeps the input as it is unless the compressed form ends earlier. */
    private int frame(int length, int compressedEnd) {
        int plainEnd = S2Chunk.DATA_OFFSET + length;
        int end = Math.min(plainEnd, compressedEnd);
        int type = end < plainEnd ? S2Frame.COMPRESSED : S2Frame.AS_IT_IS;
        if (type == S2Frame.AS_IT_IS) {
            System.arraycopy(in, 0, out, S2Chunk.DATA_OFFSET, length);
        }
        Unaligned.putInt(out, 0, (end - S2Frame.HEADER_LENGTH) << 8 | type);
        Unaligned.putInt(out, S2Frame.HEADER_LENGTH, S2Frame.checksum(in, 0, length));
        return end;
    }

    private int compress(int length, S2Level level) {
        begin(length);
        switch (level) {
            case BEST -> writeLongestMatches(BEST_TRIES, true);
            case BETTER -> writeLongestMatches(BETTER_TRIES, false);
            default -> writeFirstMatches();
        }
        return end();
    }

    private void begin(int length) {
        // A small block uses a small part of the table, which is quick to clear.
        int hashBits = Math.min(HASH_BITS_MAX, Integer.SIZE - Integer.numberOfLeadingZeros(length));
        Arrays.fill(latest, 0, 1 << hashBits, (char) 0);
        hashShift = Long.SIZE - hashBits;
        size = length;
        written = 0;
        indexed = 1;
        tags.begin(S2Chunk.DATA_OFFSET, length);
    }

    private int end() {
        tags.literal(in, written, size - written);
        return tags.end();
    }

    private void writeFirstMatches() {
        int at = 1;
        while (at <= size - Long.BYTES) {
            int hash = hash(at, 6);
            int candidate = latest[hash];
            latest[hash] = (char) at;
            if (Unaligned.getInt(in, candidate) == Unaligned.getInt(in, at)) {
                at = writeMatch(candidate, at, matchLength(candidate, at));
            } else {
                at += 1 + ((at - written) >> 5); // the steps grow in incompressible data
            }
        }
    }

    /** Tries the last position with the same eight bytes, and then that with the same five. */
    private void writeLongOrShortMatches() {
        char[] latestShort = previous; // no chains are kept
        Arrays.fill(latestShort, 0, 1 << (Long.SIZE - hashShift), (char) 0);
        int last = size - Long.BYTES;
        int at = 1;
        while (at <= last) {
            long word = Unaligned.getLong(in, at);
            int longHash = hash(at, Long.BYTES);
            int shortHash = hash(at, 5);
            int longCandidate = latest[longHash];
            int shortCandidate = latestShort[shortHash];
            latest[longHash] = (char) at;
            latestShort[shortHash] = (char) at;
            int candidate = Unaligned.getLong(in, longCandidate) == word ? longCandidate : shortCandidate;
            if (Unaligned.getInt(in, candidate) == (int) word) {
                at = writeMatch(candidate, at, matchLength(candidate, at));
            } else {
                at += 1 + ((at - written) >> 5);
            }
        }
    }

    private void writeLongestMatches(int tries, boolean isLazy) {
        int last = size - Long.BYTES;
        int at = 1;
        while (at <= last) {
            int length = longestMatch(at, tries);
            int from = matchStart;
            if (length < MATCH_MIN) {
                at += 1 + ((at - written) >> 7);
                indexed = at;
            } else if (isLazy && at < last && length < LONG_MATCH && longestMatch(at + 1, tries) > length + 1) {
                at++;
            } else {
                at = writeMatch(from, at, length);
                indexed = length < LONG_MATCH ? indexed : at;
            }
        }
    }

    private int longestMatch(int at, int tries) {
        indexThrough(at);
        int longest = 0;
        int enough = Math.min(LONG_MATCH, size - at);
        int candidate = at;
        for (int i = 0; i < tries && candidate > 0 && longest < enough; i++) {
            candidate = previous[candidate];
            int length = in[candidate + longest] == in[at + longest] ? matchLength(candidate, at) : 0;
            if (length > longest) {
                longest = length;
                matchStart = candidate;
            }
        }
        return longest;
    }

    private void indexThrough(int at) {
        for (int position = indexed; position <= at; position++) {
            int hash = hash(position, 5);
            previous[position] = latest[hash];
            latest[hash] = (char) position;
        }
        indexed = at + 1;
    }

    private int hash(int at, int bytes) {
        return (int) (((Unaligned.getLong(in, at) << (Long.SIZE - Byte.SIZE * bytes)) * HASH_FACTOR) >>> hashShift);
    }

    private int matchLength(int from, int at) {
        int length = 0;
        for (; at + length <= size - Long.BYTES; length += Long.BYTES) {
            long difference = Unaligned.getLong(in, from + length) ^ Unaligned.getLong(in, at + length);
            if (difference != 0) {
                return length + Long.numberOfTrailingZeros(difference) / Byte.SIZE;
            }
        }
        while (at + length < size && in[from + length] == in[at + length]) {
            length++;
        }
        return length;
    }

    /** Writes the literal before a match, and the match, extended backwards. Returns the position after it. */
    private int writeMatch(int from, int at, int length) {
        int offset = at - from;
        int start = at;
        while (start > written && start > offset && in[start - 1] == in[start - 1 - offset]) {
            start--;
        }
        tags.literal(in, written, start - written);
        written = at + length;
        tags.copy(offset, written - start);
        return written;
    }
}
