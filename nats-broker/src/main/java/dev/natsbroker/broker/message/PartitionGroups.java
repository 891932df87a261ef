package dev.natsbroker.broker.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The queue groups in which the servers of a JetStream take the publishes to a partitioned stream. A group, because any server, also a nats-server,
 * then sends each publish to one of them.
 */
public final class PartitionGroups {
    private static final String PREFIX = "$JS.PARTITIONS.";
    private static final byte[] PREFIX_BYTES = PREFIX.getBytes(UTF_8);

    private PartitionGroups() {}

    /** What the name of a stream follows in that of its group; {@code scope} is a token for one account in one JetStream. */
    public static String prefixOf(String scope) {
        return PREFIX + scope + '.';
    }

    public static boolean contain(byte @Nullable [] queue) {
        return queue != null
                && queue.length > PREFIX_BYTES.length
                && Arrays.mismatch(queue, PREFIX_BYTES) == PREFIX_BYTES.length;
    }

    public static String streamOf(byte[] queue) {
        String name = new String(queue, UTF_8);
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
