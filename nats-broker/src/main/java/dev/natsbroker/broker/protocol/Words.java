package dev.natsbroker.broker.protocol;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Reads control lines eight bytes at a time. */
final class Words {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    private Words() {}

    /** The position of the first blank or control byte in {@code bytes[from, to)}, or {@code to}. */
    static int tokenEnd(byte[] bytes, int from, int to) {
        int at = from;
        while (to - at >= Long.BYTES) {
            long word = (long) LONGS.get(bytes, at);
            // The subtraction sets the high bit of the first byte up to ' ', and of no ASCII byte before it.
            long found = (word - (' ' + 1) * EACH_BYTE) & ~word & HIGH_BITS;
            if (found != 0) {
                return at + (Long.numberOfTrailingZeros(found) >>> 3);
            }
            at += Long.BYTES;
        }
        while (at < to && (bytes[at] & 0xFF) > ' ') {
            at++;
        }
        return at;
    }
}
