package dev.natsbroker.broker.protocol;

import org.jspecify.annotations.Nullable;

/**
 * The array of the last large operation that a decoder has assembled from several reads. A publisher of large messages would otherwise allocate
 * about twice what it sends. Owned by the decoder's event loop.
 */
final class SpareFrame {
    /** A smaller array is cheap to allocate, and should not displace a large one. */
    private static final int BYTES_MIN = 16 << 10;

    /** A message of the default {@code max_payload} with its control line. */
    private static final int BYTES_MAX = (1 << 20) + (8 << 10);

    /** A connection gets at most this multiple of what it has sent, so that one which only announces a size holds no memory for it. */
    private static final int LENT_FACTOR_MAX = 4;

    private byte @Nullable [] spare;

    /** An array for the whole operation, of which {@code received} bytes are there; null if there is none that suits it. */
    byte @Nullable [] take(int frameLength, int received) {
        byte[] array = spare;
        if (array == null
                || frameLength == 0
                || array.length < frameLength
                || array.length / LENT_FACTOR_MAX > received) {
            return null;
        }
        spare = null;
        return array;
    }

    void giveBack(byte[] array) {
        if (array.length >= BYTES_MIN && array.length <= BYTES_MAX) {
            spare = array;
        }
    }
}
