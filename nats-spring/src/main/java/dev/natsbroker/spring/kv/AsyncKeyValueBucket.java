package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.bucket.WatchPace;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import io.nats.client.api.KeyValueWatchOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a bucket that wait without a thread, for the reactive template.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public interface AsyncKeyValueBucket<T> extends KeyValueBucket<T> {
    NatsConnectionFactory connections();

    /**
     * Requests the latest entry of a key, once. The result decodes the entry, which may block.
     *
     * @param sender sends the request in its turn, so that this method does not block
     * @return a future that fails if {@link KeyValueBucket#getEntry} has to open the bucket, retry, or explain an error
     */
    CompletableFuture<Supplier<@Nullable BucketEntry<T>>> tryGetEntry(String key, Executor sender);

    /** Blocks until the watch has started. Without a pace, the watch has its own thread. */
    BucketWatch watch(
            @Nullable WatchPace pace, List<String> filters, BucketWatcher<T> watcher, KeyValueWatchOption... options);
}
