package dev.natsbroker.spring.cache;

import java.lang.reflect.Type;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Configuration of a single cache, or the defaults for all caches.
 *
 * @param bucket the bucket that stores the entries, which several caches can share. If missing, it is created on the first write; an existing
 *     bucket needs a history of 1 and a limit marker, which per-entry TTLs require
 * @param timeToLive the time to live of entries
 * @param valueType the value type for the payload converters (e.g. JSON); null for Java serialization, which deserializes any type, so
 *     everyone with write access to the bucket must be trusted
 * @param cacheNulls whether null values are cached
 * @param isBucketChosen whether the application has named the bucket, and so shares its entries with all that name it too. Otherwise the entries
 *     belong to its {@code spring.application.name}
 * @since 0.1.0
 */
public record NatsCacheConfiguration(
        String bucket, TimeToLive timeToLive, @Nullable Type valueType, boolean cacheNulls, boolean isBucketChosen) {
    /** Name of the default bucket. */
    public static final String DEFAULT_BUCKET = "cache";

    /** Returns the default configuration: the application's own part of the bucket {@code cache}, no expiration, Java serialization, null values cached. */
    public static NatsCacheConfiguration defaults() {
        return new NatsCacheConfiguration(DEFAULT_BUCKET, (key, value) -> null, null, true, false);
    }

    /** Returns a copy with the given bucket, whose entries are shared with other applications that name it. */
    public NatsCacheConfiguration withBucket(String newBucket) {
        return new NatsCacheConfiguration(newBucket, timeToLive, valueType, cacheNulls, true);
    }

    /** Returns a copy with a fixed time to live for all entries, rounded up to whole seconds and at least one second. */
    public NatsCacheConfiguration withTimeToLive(Duration newTimeToLive) {
        if (newTimeToLive.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException(
                    "Time to live " + newTimeToLive + " of cache entries is too short: at least PT1S is allowed");
        }
        return withTimeToLive((key, value) -> newTimeToLive);
    }

    /** Returns a copy that computes the time to live per entry. */
    public NatsCacheConfiguration withTimeToLive(TimeToLive newTimeToLive) {
        return new NatsCacheConfiguration(bucket, newTimeToLive, valueType, cacheNulls, isBucketChosen);
    }

    /** Returns a copy with the given value type. */
    public NatsCacheConfiguration withValueType(Class<?> newValueType) {
        return new NatsCacheConfiguration(bucket, timeToLive, newValueType, cacheNulls, isBucketChosen);
    }

    /** Returns a copy with the given generic value type. */
    public NatsCacheConfiguration withValueType(ParameterizedTypeReference<?> newValueType) {
        return new NatsCacheConfiguration(bucket, timeToLive, newValueType.getType(), cacheNulls, isBucketChosen);
    }

    /** Returns a copy that rejects null values. */
    public NatsCacheConfiguration withoutNulls() {
        return new NatsCacheConfiguration(bucket, timeToLive, valueType, false, isBucketChosen);
    }
}
