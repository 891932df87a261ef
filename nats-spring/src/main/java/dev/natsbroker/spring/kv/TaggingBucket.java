package dev.natsbroker.spring.kv;

import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a bucket that keep a header with a value, for caches. Other readers of the bucket do not notice it.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public interface TaggingBucket<T> extends KeyValueBucket<T> {
    /**
     * A value with its header.
     *
     * @param tag null if the value was written without the header
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    record Tagged<T>(T value, long revision, @Nullable String tag) {}

    /** Returns a view of the bucket that writes each value with this header. */
    KeyValueBucket<T> withTag(String header, String tag);

    /** Null if the key has no value. */
    @Nullable
    Tagged<T> getTagged(String key, String header);
}
