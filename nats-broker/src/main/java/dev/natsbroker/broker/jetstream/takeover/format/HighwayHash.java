package dev.natsbroker.broker.jetstream.takeover.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * HighwayHash-64, nats-server's checksum, keyed by the SHA-256 of a name. Not thread-safe.
 *
 * @see <a href="https://github.com/google/highwayhash">HighwayHash</a>
 */
final class HighwayHash {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int LANES = 4;
    private static final int PACKET = LANES * Long.BYTES;
    private static final long[] INITIAL_0 = {
        0xdbe6d5d5fe4cce2fL, 0xa4093822299f31d0L, 0x13198a2e03707344L, 0x243f6a8885a308d3L
    };
    private static final long[] INITIAL_1 = {
        0x3bd39e10cb0ef593L, 0xc0acf169b5f18a8cL, 0xbe5466cf34e90c6cL, 0x452821e638d01377L
    };

    private final byte[] key;
    private final long[] v0 = new long[LANES];
    private final long[] v1 = new long[LANES];
    private final long[] mul0 = new long[LANES];
    private final long[] mul1 = new long[LANES];
    private final byte[] packet = new byte[PACKET];
    private int buffered;

    HighwayHash(String name) {
        try {
            key = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
        reset();
    }

    private void reset() {
        for (int lane = 0; lane < LANES; lane++) {
            long word = wordAt(key, lane * Long.BYTES);
            mul0[lane] = INITIAL_0[lane];
            mul1[lane] = INITIAL_1[lane];
            v0[lane] = INITIAL_0[lane] ^ word;
            v1[lane] = INITIAL_1[lane] ^ swapHalves(word);
        }
        buffered = 0;
    }

    HighwayHash update(byte[] bytes, int offset, int length) {
        int end = offset + length;
        int at = offset + Math.min(length, PACKET - buffered);
        System.arraycopy(bytes, offset, packet, buffered, at - offset);
        buffered += at - offset;
        if (buffered == PACKET) {
            mix(packet, 0);
            for (; end - at >= PACKET; at += PACKET) {
                mix(bytes, at);
            }
            buffered = end - at;
            System.arraycopy(bytes, at, packet, 0, buffered);
        }
        return this;
    }

    /** Returns the hash, and starts the next one. */
    long digest() {
        if (buffered > 0) {
            mixRemainder();
        }
        for (int round = 0; round < 4; round++) {
            mix(swapHalves(v0[2]), swapHalves(v0[3]), swapHalves(v0[0]), swapHalves(v0[1]));
        }
        long hash = v0[0] + v1[0] + mul0[0] + mul1[0];
        reset();
        return hash;
    }

    private void mixRemainder() {
        for (int lane = 0; lane < LANES; lane++) {
            v0[lane] += ((long) buffered << 32) + buffered;
            long high = Integer.rotateLeft((int) (v1[lane] >>> 32), buffered);
            v1[lane] = high << 32 | Integer.toUnsignedLong(Integer.rotateLeft((int) v1[lane], buffered));
        }
        int rest = buffered % 4;
        int whole = buffered - rest;
        if (buffered >= 16) {
            System.arraycopy(packet, buffered - 4, packet, PACKET - 4, 4);
            Arrays.fill(packet, whole, PACKET - 4, (byte) 0);
        } else {
            Arrays.fill(packet, 16, PACKET, (byte) 0);
            if (rest > 0) {
                packet[16] = packet[whole];
                packet[17] = packet[whole + rest / 2];
                packet[18] = packet[buffered - 1];
            }
            Arrays.fill(packet, whole, 16, (byte) 0);
        }
        mix(packet, 0);
    }

    private void mix(byte[] bytes, int at) {
        mix(wordAt(bytes, at), wordAt(bytes, at + 8), wordAt(bytes, at + 16), wordAt(bytes, at + 24));
    }

    private void mix(long a, long b, long c, long d) {
        multiply(0, a);
        multiply(1, b);
        multiply(2, c);
        multiply(3, d);
        zipperMerge(v1, v0, 0);
        zipperMerge(v1, v0, 2);
        zipperMerge(v0, v1, 0);
        zipperMerge(v0, v1, 2);
    }

    private void multiply(int lane, long word) {
        v1[lane] += mul0[lane] + word;
        mul0[lane] ^= (v1[lane] & 0xFFFF_FFFFL) * (v0[lane] >>> 32);
        v0[lane] += mul1[lane];
        mul1[lane] ^= (v0[lane] & 0xFFFF_FFFFL) * (v1[lane] >>> 32);
    }

    /** Shuffles the 16 bytes of two lanes, and adds them to the same lanes of {@code target}. */
    private static void zipperMerge(long[] source, long[] target, int lane) {
        long a = source[lane];
        long b = source[lane + 1];
        target[lane] += move(a, 3, 0)
                | move(b, 4, 1)
                | move(a, 2, 2)
                | move(a, 5, 3)
                | move(b, 6, 4)
                | move(a, 1, 5)
                | move(b, 7, 6)
                | move(a, 0, 7);
        target[lane + 1] += move(b, 3, 0)
                | move(a, 4, 1)
                | move(b, 2, 2)
                | move(b, 5, 3)
                | move(b, 1, 4)
                | move(a, 6, 5)
                | move(b, 0, 6)
                | move(a, 7, 7);
    }

    private static long move(long word, int fromByte, int toByte) {
        return Long.rotateLeft(word, 8 * (toByte - fromByte)) & 0xFFL << 8 * toByte;
    }

    private static long swapHalves(long word) {
        return Long.rotateLeft(word, 32);
    }

    private static long wordAt(byte[] bytes, int at) {
        return (long) LONGS.get(bytes, at);
    }
}
