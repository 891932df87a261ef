package dev.natsbroker.broker.jetstream.store;

import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * The form in which a message id is stored if it is long, or if its message was erased: its SHA-256, after two bytes with which no id can begin.
 * Owned by one thread.
 */
public final class IdDigest {

    private static final byte[] PREFIX = {'\r', '\n'};
    private static final int HASH_BYTES = 32;

    public static final int BYTES = PREFIX.length + HASH_BYTES;

    private final MessageDigest sha256;
    private final byte[] digest = Arrays.copyOf(PREFIX, BYTES);

    public IdDigest() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }

    /** Whether a stored id has this form. */
    public static boolean isDigest(byte[] id, int offset, int length) {
        return length == BYTES && id[offset] == PREFIX[0] && id[offset + 1] == PREFIX[1];
    }

    /** The digest of an id, valid until the next call. */
    public byte[] of(byte[] id, int offset, int length) {
        sha256.update(id, offset, length);
        try {
            sha256.digest(digest, PREFIX.length, HASH_BYTES);
        } catch (DigestException e) {
            throw new IllegalStateException("SHA-256 has " + HASH_BYTES + " bytes", e);
        }
        return digest;
    }
}
