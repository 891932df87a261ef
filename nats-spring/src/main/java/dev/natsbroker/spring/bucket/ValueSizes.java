package dev.natsbroker.spring.bucket;

import io.nats.client.api.StreamConfiguration;
import org.apiguardian.api.API;

/**
 * Estimates the size of a bucket's next value, which is unknown until it arrives: the largest possible at first, and then what recent values
 * had. If the bucket limits its values, the estimate stays above a quarter of that limit, so that the connection survives if all values in flight
 * turn out to be large. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ValueSizes {
    /** Subject and headers. */
    static final long ENVELOPE_BYTES = 1024;

    /** The highest {@code max_payload} that NATS recommends. Larger values count once they have been seen. */
    private static final long LARGEST_MAX = 8 << 20;

    /** Bounds the harm of values that suddenly grow, and leaves a bucket more than 256 reads at a time. */
    private static final long RESPONSE_MIN = 32 << 10;

    private final long least;
    private final long responseMin;

    /** An estimate, so a lost update does no harm. */
    private volatile long expected;

    public ValueSizes(long maxPayload, StreamConfiguration stream) {
        long largest = Math.min(positiveOrLargest(maxPayload), positiveOrLargest(stream.getMaximumMessageSize()));
        // Without direct gets, the value arrives in Base64.
        this.expected = stream.getAllowDirect() ? largest : largest * 4 / 3;
        this.least = stream.getMaximumMessageSize() > 0 ? expected / 4 : 0;
        this.responseMin = Math.min(RESPONSE_MIN, expected / 4);
    }

    private static long positiveOrLargest(long limit) {
        return limit > 0 ? Math.min(limit, LARGEST_MAX) : LARGEST_MAX;
    }

    /** The estimate rises at once, and falls over a few dozen values. */
    public void returned(long bytes) {
        long before = expected;
        expected = Math.max(bytes, before - before / 8);
    }

    /** A value that was written is likely to be read. */
    public void written(long bytes) {
        if (bytes > expected) {
            returned(bytes);
        }
    }

    /** The bytes to count for a response with this many values. */
    public long bytesOf(long values) {
        return Math.max(responseMin, values * (Math.max(least, expected) + ENVELOPE_BYTES));
    }
}
