package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.InterestKey;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory for the subscriptions that another server announces over one connection. Beyond it the connection ends: ignoring some of
 * them would lose messages silently. Owned by the connection's event loop.
 */
public final class InterestBudget {
    /** About what the objects and index entries of one subscription take. */
    private static final int ENTRY_BYTES = 400;

    private final long bytesMax = Runtime.getRuntime().maxMemory() / 2;
    private final Consumer<String> refusal;
    private long bytes;

    /** @param refusal ends the connection with this error */
    InterestBudget(Consumer<String> refusal) {
        this.refusal = refusal;
    }

    /** Counts a new subscription; if there is no room, ends the connection and returns false. */
    boolean reserve(InterestKey key) {
        if (bytes + bytesOf(key) > bytesMax) {
            refusal.accept("Maximum Subscriptions Exceeded: those of one connection may take " + (bytesMax >> 20)
                    + " MB, half of the heap."
                    + " Subscribe to fewer subjects, or give the server that refuses them a larger heap (-Xmx)");
            return false;
        }
        bytes += bytesOf(key);
        return true;
    }

    void release(InterestKey key) {
        bytes -= bytesOf(key);
    }

    private static int bytesOf(InterestKey key) {
        return ENTRY_BYTES + key.subject().length + lengthOf(key.queue()) + lengthOf(key.origin());
    }

    private static int lengthOf(byte @Nullable [] name) {
        return name == null ? 0 : name.length;
    }
}
