package dev.natsbroker.broker.jetstream.journal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Corrects a single flipped bit in a block. Up to 2^31 bits, each bit changes a CRC-32C in a unique way, so the difference between the stored
 * and the computed checksum identifies it. Heavier damage matches a single bit in only one case in thousands, so a corrected block must also
 * be validated structurally.
 */
public final class FlippedBit {
    /** The CRC-32C polynomial, least significant bit first. */
    private static final int POLYNOMIAL = 0x82F63B78;

    /** Larger blocks are rare, and the search tests every bit. */
    private static final int BYTES_MAX = 4 << 20;

    private FlippedBit() {}

    /**
     * Corrects the flipped bit, in the bytes or in their checksum.
     *
     * @param checksumAt the offset of the big-endian checksum
     * @param from the first byte that it covers
     * @param to the end of the covered bytes, exclusive
     * @return whether a flipped bit was found
     */
    public static boolean mend(byte[] bytes, int checksumAt, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        int difference = (int) crc.getValue() ^ ByteBuffer.wrap(bytes).getInt(checksumAt);
        if (Integer.bitCount(difference) == 1) {
            int bit = Integer.numberOfTrailingZeros(difference);
            bytes[checksumAt + 3 - bit / 8] ^= (byte) (1 << bit % 8);
            return true;
        }
        long bits = to - from > BYTES_MAX ? 0 : 8L * (to - from);
        int effect = POLYNOMIAL; // the effect of the last bit; each earlier bit is one more shift
        for (long back = 0; back < bits; back++) {
            if (effect == difference) {
                bytes[(int) (to - 1 - back / 8)] ^= (byte) (0x80 >>> back % 8);
                return true;
            }
            effect = effect >>> 1 ^ ((effect & 1) == 0 ? 0 : POLYNOMIAL);
        }
        return false;
    }
}
