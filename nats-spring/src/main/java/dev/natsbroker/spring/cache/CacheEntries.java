package dev.natsbroker.spring.cache;

import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.kv.KeyExistsException;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import io.nats.client.api.KeyValueConfiguration;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The part of a bucket that belongs to one cache: keys that begin with its prefix. Immutable. */
final class CacheEntries {
    private static final Duration MARKER = Duration.ofSeconds(10);

    private final KeyValueOperations keyValue;
    private final KeyValueBucket<byte[]> bucket;
    private final String prefix;

    CacheEntries(KeyValueOperations keyValue, String bucketName, String prefix) {
        this.keyValue = keyValue;
        this.bucket = keyValue.bucket(bucketName, byte[].class);
        this.prefix = prefix;
    }

    KeyValueBucket<byte[]> bucket() {
        return bucket;
    }

    byte @Nullable [] get(String key) {
        try {
            return bucket.get(prefix + key);
        } catch (BucketNotFoundException e) {
            return null;
        }
    }

    void put(String key, byte[] value, @Nullable Duration timeToLive) {
        inBucket(() ->
                timeToLive == null ? bucket.put(prefix + key, value) : bucket.put(prefix + key, value, timeToLive));
    }

    /** Stores the value if the key is absent; returns whether it was stored. */
    boolean create(String key, byte[] value, @Nullable Duration timeToLive) {
        try {
            inBucket(() -> timeToLive == null
                    ? bucket.create(prefix + key, value)
                    : bucket.create(prefix + key, value, timeToLive));
            return true;
        } catch (KeyExistsException e) {
            return false;
        }
    }

    private interface Write {
        long run();
    }

    /** Creates the bucket lazily, to avoid connecting before first use. */
    private void inBucket(Write write) {
        long revision;
        try {
            revision = write.run();
        } catch (BucketNotFoundException e) {
            keyValue.createWithDefaultReplicas(KeyValueConfiguration.builder(bucket.getName())
                    .description("Spring caches")
                    .maxHistoryPerKey(1)
                    .limitMarker(MARKER)
                    .build());
            revision = write.run();
        }
        assert revision > 0 : "revisions count from 1";
    }

    /** Removes the key with an expiring marker, so that evicted keys do not accumulate. */
    void remove(String key) {
        try {
            bucket.purge(prefix + key, MARKER);
        } catch (BucketNotFoundException e) {
            return; // nothing to remove
        }
    }

    boolean clear() {
        try {
            return bucket.removeAll(prefix + ">") > 0;
        } catch (BucketNotFoundException e) {
            return false;
        }
    }
}
