package dev.natsbroker.spring.kv;

import io.nats.client.api.KeyValueOperation;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A current or historical entry of a key-value bucket.
 *
 * @param bucket name of the bucket
 * @param key the key
 * @param value the value; null exactly if the entry is a delete or purge marker, or a watch requested metadata only
 * @param revision the revision, unique within the bucket and increasing
 * @param created when the server stored it
 * @param operation whether the key was put, deleted or purged
 * @param <T> type of the bucket's values
 * @since 0.1.0
 */
public record BucketEntry<T>(
        String bucket, String key, @Nullable T value, long revision, Instant created, KeyValueOperation operation) {
    /** Whether this entry puts a value, rather than removing it. */
    public boolean isPut() {
        return operation == KeyValueOperation.PUT;
    }
}
