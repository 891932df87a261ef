package dev.natsbroker.spring.cache;

import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.cache.CacheKeys.Encoded;
import dev.natsbroker.spring.kv.KeyExistsException;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.kv.RevisionMismatchException;
import dev.natsbroker.spring.kv.TaggingBucket;
import dev.natsbroker.spring.kv.TaggingBucket.Tagged;
import io.nats.client.api.KeyValueConfiguration;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The part of a bucket that belongs to one cache: keys that begin with its prefix. Immutable. */
final class CacheEntries {
    private static final Duration MARKER = Duration.ofSeconds(10);

    /** A header, so that a reader that knows no digests can read the value. */
    private static final String DIGEST = "Cache-Key-Digest";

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

    /** Null if the entry is missing, or holds the value of another key with the same name. */
    byte @Nullable [] get(Encoded key) {
        Tagged<byte[]> entry = read(key);
        return entry != null && key.digest().equals(entry.tag()) ? entry.value() : null;
    }

    private @Nullable Tagged<byte[]> read(Encoded key) {
        try {
            return tagging().getTagged(prefix + key.name(), DIGEST);
        } catch (BucketNotFoundException e) {
            return null;
        }
    }

    void put(Encoded key, byte[] value, @Nullable Duration timeToLive) {
        KeyValueBucket<byte[]> writer = tagging().withTag(DIGEST, key.digest());
        String name = prefix + key.name();
        inBucket(() -> timeToLive == null ? writer.put(name, value) : writer.put(name, value, timeToLive));
    }

    /** Stores the value if the key is absent; returns whether it was stored. */
    boolean create(Encoded key, byte[] value, @Nullable Duration timeToLive) {
        KeyValueBucket<byte[]> writer = tagging().withTag(DIGEST, key.digest());
        String name = prefix + key.name();
        try {
            inBucket(() -> timeToLive == null ? writer.create(name, value) : writer.create(name, value, timeToLive));
            return true;
        } catch (KeyExistsException e) {
            return displace(key, value, timeToLive);
        }
    }

    /** Replaces the entry if it belongs to another key with the same name. */
    private boolean displace(Encoded key, byte[] value, @Nullable Duration timeToLive) {
        Tagged<byte[]> present = read(key);
        if (present == null || key.digest().equals(present.tag())) {
            return false;
        }
        KeyValueBucket<byte[]> writer = tagging().withTag(DIGEST, key.digest());
        String name = prefix + key.name();
        try {
            inBucket(() -> timeToLive == null
                    ? writer.update(name, value, present.revision())
                    : writer.update(name, value, present.revision(), timeToLive));
            return true;
        } catch (RevisionMismatchException e) {
            return false;
        }
    }

    private TaggingBucket<byte[]> tagging() {
        if (bucket instanceof TaggingBucket<byte[]> own) {
            return own;
        }
        throw new IllegalStateException("A cache cannot store the digests of its keys in a bucket of "
                + bucket.getClass() + "; give the NatsCacheManager a KeyValueTemplate");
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
