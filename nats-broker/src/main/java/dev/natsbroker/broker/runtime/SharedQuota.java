package dev.natsbroker.broker.runtime;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import org.apiguardian.api.API;

/**
 * Applies one limit of the server to several holders, such as its lanes. Each may have what the others leave, and is sure of an even share. So a
 * single busy holder gets the whole limit, and together they have less than twice the limit, however many they are. Each counts its own bytes, so
 * nothing is written that all threads share. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SharedQuota {
    private final AtomicReferenceArray<LongSupplier> holders;

    /** @param holders how many share the limit; they have the numbers from 0 on */
    public SharedQuota(int holders) {
        this.holders = new AtomicReferenceArray<>(holders);
    }

    /** @param held what that holder has; called on any thread, and may be a little behind */
    public void count(int holder, LongSupplier held) {
        holders.set(holder, held);
    }

    /** How much of {@code limit} the holder may have now. */
    public long allowedTo(int holder, long limit) {
        long left = limit;
        for (int i = 0; i < holders.length(); i++) {
            LongSupplier other = holders.get(i);
            if (other != null && i != holder) {
                left -= other.getAsLong();
            }
        }
        return Math.max(left, limit / holders.length());
    }

    /** Whether {@code bytes} are more than the holder may have. Asks the others only beyond the even share. */
    public boolean isExceeded(int holder, long bytes, long limit) {
        return bytes > limit / holders.length() && bytes > allowedTo(holder, limit);
    }
}
