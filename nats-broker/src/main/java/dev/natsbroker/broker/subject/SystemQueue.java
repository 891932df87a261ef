package dev.natsbroker.broker.subject;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The queue group that only servers may join. Its members serve Direct Get requests. */
public final class SystemQueue {
    /** The name of the queue group. */
    public static final String NAME = "_sys_";

    private static final byte[] BYTES = NAME.getBytes(StandardCharsets.US_ASCII);

    private SystemQueue() {}

    /** Whether {@code queue} names this group. */
    public static boolean isNamedBy(byte @Nullable [] queue) {
        return Arrays.equals(queue, BYTES);
    }
}
