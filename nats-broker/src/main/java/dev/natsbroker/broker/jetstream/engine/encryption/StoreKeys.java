package dev.natsbroker.broker.jetstream.engine.encryption;

import dev.natsbroker.broker.config.StoreCipher;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a store's files.
 *
 * @param isConverting whether some files may not be encrypted with {@code current} yet
 * @param previous the key of those files; null if they are plain, or there are none
 */
record StoreKeys(
        DataKey current, boolean isConverting, @Nullable DataKey previous) {
    private static final byte NO_KEY = 0;
    private static final byte AES = 1;
    private static final byte CHACHA = 2;

    static StoreKeys decode(ByteBuffer bytes) {
        return new StoreKeys(Objects.requireNonNull(getKey(bytes)), bytes.get() != 0, getKey(bytes));
    }

    void encode(ByteBuffer bytes) {
        putKey(bytes, current);
        bytes.put((byte) (isConverting ? 1 : 0));
        putKey(bytes, previous);
    }

    private static @Nullable DataKey getKey(ByteBuffer bytes) {
        byte cipher = bytes.get();
        if (cipher == NO_KEY) {
            return null;
        }
        byte[] secret = new byte[DataKey.SECRET_BYTES];
        bytes.get(secret);
        return new DataKey(cipher == AES ? StoreCipher.AES : StoreCipher.CHACHA, secret);
    }

    private static void putKey(ByteBuffer bytes, @Nullable DataKey key) {
        if (key == null) {
            bytes.put(NO_KEY);
        } else {
            bytes.put(key.cipher() == StoreCipher.AES ? AES : CHACHA).put(key.secret());
        }
    }
}
