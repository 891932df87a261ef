package dev.natsbroker.broker.jetstream.engine.encryption;

import dev.natsbroker.broker.config.StoreCipher;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.jetstream.journal.FlippedBit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts single sectors. Used by one thread at a time.
 *
 * <pre>
 * 0      8         12            492   508   512
 * | salt | counter | cipher text | tag | crc |       big-endian; the sector's number is the associated data
 * </pre>
 *
 * A sector depends on no other, and a disk writes it atomically. So a power loss during a rewrite leaves the old or the new version, and both
 * hold the bytes that were synced before. The counter's top bit marks content of less than 480 bytes, which is followed by 0x80 and zeros.
 */
final class SectorCipher {
    static final int SECTOR_BYTES = 512;
    static final int CONTENT_BYTES = 480;

    /** The result of {@link #decrypt} for a sector that fails its authentication. */
    static final int INVALID = -1;

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int CRC_AT = SECTOR_BYTES - Integer.BYTES;
    private static final int PADDED = Integer.MIN_VALUE;
    private static final byte PADDING_START = (byte) 0x80;
    private static final int NONCES_RESERVED = 1 << 12;
    private static final byte[] BLANK = new byte[SECTOR_BYTES];

    /** The input of {@link #encrypt} and the output of {@link #decrypt}. */
    final byte[] content = new byte[CONTENT_BYTES];

    /** The output of {@link #encrypt} and the input of {@link #decrypt}. */
    final byte[] sector = new byte[SECTOR_BYTES];

    private final ByteBuffer fields = ByteBuffer.wrap(sector);
    private final ByteBuffer associated = ByteBuffer.allocate(Long.BYTES);
    private final CRC32C crc = new CRC32C();
    private final DataKey dataKey;
    private DataKey.Nonces nonces = new DataKey.Nonces(0, 0, 0);
    private long nextCounter;
    private @Nullable Cipher cipher;
    private @Nullable SecretKey key;
    private long lastSalt;

    SectorCipher(DataKey dataKey) {
        this.dataKey = dataKey;
    }

    /** The number of sectors that hold this much content. */
    static long sectorsFor(long bytes) {
        return (bytes + CONTENT_BYTES - 1) / CONTENT_BYTES;
    }

    /** Whether {@code bytes} begin with an undamaged sector, of whatever key. */
    static boolean isSector(byte[] bytes) {
        return bytes.length >= SECTOR_BYTES
                && ByteBuffer.wrap(bytes).getInt(CRC_AT) == SmallFiles.checksum(ByteBuffer.wrap(bytes, 0, CRC_AT));
    }

    /** Encrypts the first {@code length} bytes of the content with a new nonce. */
    void encrypt(long number, int length) throws IOException {
        if (nextCounter == nonces.end()) {
            nonces = dataKey.reserve(NONCES_RESERVED);
            nextCounter = nonces.first();
        }
        int counter = (int) nextCounter++;
        if (length < CONTENT_BYTES) {
            counter |= PADDED;
            content[length] = PADDING_START;
            Arrays.fill(content, length + 1, CONTENT_BYTES, (byte) 0);
        }
        fields.putLong(0, nonces.salt()).putInt(Long.BYTES, counter);
        try {
            begin(Cipher.ENCRYPT_MODE, number).doFinal(content, 0, CONTENT_BYTES, sector, NONCE_BYTES);
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
        fields.putInt(CRC_AT, checksum());
    }

    /** Returns the length of the content, which is followed by zeros; or {@link #INVALID}, and all content is zeros. */
    int decrypt(long number) throws IOException {
        if (fields.getInt(CRC_AT) != checksum() || !authenticate(number)) {
            clear();
            return INVALID;
        }
        if ((fields.getInt(Long.BYTES) & PADDED) == 0) {
            return CONTENT_BYTES;
        }
        int length = CONTENT_BYTES - 1;
        while (content[length] == 0) {
            length--;
        }
        content[length] = 0;
        return length;
    }

    /** Like {@link #decrypt}, for a sector in which one bit is flipped. */
    int decryptCorrected(long number) throws IOException {
        FlippedBit.mend(sector, CRC_AT, 0, CRC_AT);
        return decrypt(number);
    }

    /** Whether the sector was never written: a hole, or a write that a power loss has prevented. */
    boolean isBlank() {
        return Arrays.equals(sector, BLANK);
    }

    void clear() {
        Arrays.fill(content, (byte) 0);
    }

    private boolean authenticate(long number) throws IOException {
        try {
            begin(Cipher.DECRYPT_MODE, number).doFinal(sector, NONCE_BYTES, CRC_AT - NONCE_BYTES, content, 0);
            return true;
        } catch (AEADBadTagException e) {
            return false;
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    private Cipher begin(int mode, long number) throws GeneralSecurityException {
        long salt = fields.getLong(0);
        boolean isAes = dataKey.cipher() == StoreCipher.AES;
        if (cipher == null) {
            cipher = Cipher.getInstance(isAes ? "AES/GCM/NoPadding" : "ChaCha20-Poly1305");
        }
        if (key == null || salt != lastSalt) {
            key = dataKey.keyOf(salt);
        }
        lastSalt = salt;
        cipher.init(
                mode,
                key,
                isAes
                        ? new GCMParameterSpec(TAG_BITS, sector, 0, NONCE_BYTES)
                        : new IvParameterSpec(sector, 0, NONCE_BYTES));
        cipher.updateAAD(associated.putLong(0, number).array());
        return cipher;
    }

    private int checksum() {
        crc.reset();
        crc.update(sector, 0, CRC_AT);
        return (int) crc.getValue();
    }

    private IOException unavailable(GeneralSecurityException cause) {
        return new IOException(
                "This JVM cannot use " + dataKey.cipher().text() + " (" + cause + "): check its security providers",
                cause);
    }
}
