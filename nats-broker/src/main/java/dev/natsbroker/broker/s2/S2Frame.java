package dev.natsbroker.broker.s2;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The framing of S2 and Snappy.
 *
 * <pre>
 *   chunk = type (1 byte), length of the rest (3 bytes, little endian), rest
 *   data chunk = 0x00 (compressed) or 0x01 (uncompressed), length, masked CRC-32C of the data (4 bytes), data
 *   first chunk = 0xff, 6, "S2sTwO" or "sNaPpY"
 * </pre>
 *
 * @see <a href="https://github.com/google/snappy/blob/main/framing_format.txt">Snappy framing format</a>
 */
public final class S2Frame {
    public static final int COMPRESSED = 0x00;
    public static final int AS_IT_IS = 0x01;
    public static final int FIRST_SKIPPABLE = 0x80;
    public static final int STREAM_ID = 0xff;
    public static final int HEADER_LENGTH = 4;
    public static final int CHECKSUM_LENGTH = 4;
    /** The maximum decompressed size of a chunk. */
    public static final int BLOCK_MAX = 4 << 20;

    public static final byte[] S2_ID = "S2sTwO".getBytes(StandardCharsets.US_ASCII);
    public static final byte[] SNAPPY_ID = "sNaPpY".getBytes(StandardCharsets.US_ASCII);

    private static final int MASK = 0xa282ead8;

    private S2Frame() {}

    public static int checksum(byte[] data, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(data, offset, length);
        int value = (int) crc.getValue();
        return ((value >>> 15) | (value << 17)) + MASK;
    }
}
