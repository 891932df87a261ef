package dev.natsbroker.spring.bucket;

import io.nats.client.Connection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apiguardian.api.API;

/**
 * Limits what the buckets of one connection make the server send at once. A server closes a client for which it buffers more than
 * {@code max_pending}, 64 MB by default. The listeners' {@code ConnectionBudget} takes another part of that. Thread-safe.
 *
 * @param reads for values and the chunks of objects
 * @param starts for the first window of a watch or listing
 * @param windows for the further windows of watches and listings, one at a time, because the server chooses their size
 * @param consumers for calls that find a stream at its limit of consumers
 * @param deniedRemovals how the requests to remove a consumer begin that the user may not send
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record BucketBudget(
        ByteTurns reads, ByteTurns starts, ByteTurns windows, ConsumerPlaces consumers, Set<String> deniedRemovals) {
    private static final long READS_SHARE = 12 << 20;
    private static final long STARTS_SHARE = 9 << 20;

    /** What is left for the others while one bucket uses all of its share. */
    private static final long RESERVE = 2 << 20;

    private static final Map<Connection, BucketBudget> BUDGETS = Collections.synchronizedMap(new WeakHashMap<>());

    public static BucketBudget of(Connection connection) {
        return BUDGETS.computeIfAbsent(
                connection,
                each -> new BucketBudget(
                        new ByteTurns(READS_SHARE + RESERVE, READS_SHARE),
                        new ByteTurns(STARTS_SHARE + RESERVE, STARTS_SHARE),
                        new ByteTurns(1, 1),
                        new ConsumerPlaces(),
                        ConcurrentHashMap.newKeySet()));
    }
}
