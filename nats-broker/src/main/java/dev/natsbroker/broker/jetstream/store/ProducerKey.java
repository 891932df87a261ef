package dev.natsbroker.broker.jetstream.store;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The 128 bits that identify a producer and authenticate its stamps. Mutable, so that a look-up allocates nothing; a table keeps copies. */
public final class ProducerKey {
    public static final int BYTES = 2 * Long.BYTES;

    private long low;
    private long high;

    /** Replaces the key. */
    public ProducerKey set(long newLow, long newHigh) {
        low = newLow;
        high = newHigh;
        return this;
    }

    /** Its first eight bytes, as a little-endian number. */
    public long low() {
        return low;
    }

    /** Its last eight bytes. */
    public long high() {
        return high;
    }

    ProducerKey copy() {
        return new ProducerKey().set(low, high);
    }

    ProducerKey read(ByteBuffer in) {
        return set(in.getLong(), in.getLong());
    }

    ByteBuffer write(ByteBuffer out) {
        return out.putLong(low).putLong(high);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ProducerKey key && low == key.low && high == key.high;
    }

    /** No client can choose a key, so any of its bits will do. */
    @Override
    public int hashCode() {
        return (int) low;
    }
}
