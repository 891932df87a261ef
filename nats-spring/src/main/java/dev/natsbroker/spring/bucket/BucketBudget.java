package dev.natsbroker.spring.bucket;

import io.nats.client.Connection;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.apiguardian.api.API;

/**
 * Limits what the buckets of one connection make the server send at once. A server closes a client for which it buffers more than
 * {@code max_pending}, 64 MB by default. The listeners' {@code ConnectionBudget} takes another part of that. Thread-safe.
 *
 * @param reads for values, the chunks of objects, and the first window of a watch or listing
 * @param windows for the further windows of watches and listings, one at a time, because the server chooses their size
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record BucketBudget(ByteTurns reads, ByteTurns windows) {
    private static final long READS_BYTES = 12 << 20;
    private static final Map<Connection, BucketBudget> BUDGETS = Collections.synchronizedMap(new WeakHashMap<>());

    public static BucketBudget of(Connection connection) {
        return BUDGETS.computeIfAbsent(
                connection, each -> new BucketBudget(new ByteTurns(READS_BYTES), new ByteTurns(1)));
    }
}
