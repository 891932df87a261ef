package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.NatsException;
import io.nats.client.api.KeyValueStatus;
import io.nats.client.api.KeyValueWatchOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A key-value bucket with values of one type. All methods return null for a missing or deleted key; stored values are never null. Thread-safe;
 * calls block until the server responds and throw a {@link NatsException} that names the bucket and key.
 *
 * <p>A time to live is rounded up to whole seconds, must be at least one second, and requires a bucket with a limit marker
 * ({@code KeyValueConfiguration.Builder.limitMarker}, ADR-48, server 2.11). Only the latest value of a key may have one. In a bucket with
 * history, the previous value would reappear on expiration, so only {@link #create(String, Object, Duration)} accepts a time to live there.
 *
 * @param <T> type of the values
 * @since 0.1.0
 */
public interface KeyValueBucket<T> {
    /** Name of the bucket. */
    String getName();

    /** The key's value, null if it has none. */
    @Nullable
    T get(String key);

    /** The key's value with its revision and time, null if it has none. */
    @Nullable
    BucketEntry<T> getEntry(String key);

    /** The key's entry at the given revision; null if that revision is not retained, is not a put, or belongs to another key. */
    @Nullable
    BucketEntry<T> getEntry(String key, long revision);

    /** Stores the value unconditionally; returns the revision. */
    long put(String key, T value);

    /** Stores a value that expires after {@code timeToLive}; returns the revision. */
    long put(String key, T value, Duration timeToLive);

    /**
     * Stores the value if the key has none; returns the revision.
     *
     * @throws KeyExistsException if the key already has a value
     */
    long create(String key, T value);

    /** Like {@link #create(String, Object)}, with a value that expires after {@code timeToLive}. */
    long create(String key, T value, Duration timeToLive);

    /**
     * Stores the value if the key's latest revision is {@code revision}; returns the new revision.
     *
     * @throws RevisionMismatchException if the revision differs
     */
    long update(String key, T value, long revision);

    /** Like {@link #update(String, Object, long)}, with a value that expires after {@code timeToLive}. */
    long update(String key, T value, long revision, Duration timeToLive);

    /**
     * Atomically replaces the value with the result of {@code function}. If the key is modified concurrently, the update is retried with a
     * back-off, as often as the template's retry policy allows.
     *
     * @param function receives the current value, or null if there is none; returning null deletes the key. May be called several times
     * @return the key's new value
     * @throws UpdateConflictException if every attempt conflicted with a concurrent write
     */
    @Nullable
    T update(String key, Function<@Nullable T, @Nullable T> function);

    /** Like {@link #update(String, Function)}, with a value that expires after {@code timeToLive}. */
    @Nullable
    T update(String key, Function<@Nullable T, @Nullable T> function, Duration timeToLive);

    /** Deletes the key by writing a delete marker; its history is retained. A missing key is not an error. */
    void delete(String key);

    /** Like {@link #delete(String)}, if the key's latest revision is {@code revision}. */
    void delete(String key, long revision);

    /** Replaces the key's entire history with a purge marker. */
    void purge(String key);

    /** Like {@link #purge(String)}, with a marker that expires after {@code timeToLive}, but not before the bucket's limit marker would. */
    void purge(String key, Duration timeToLive);

    /**
     * Like {@link #purge(String, Duration)}, if the key's latest revision is {@code revision}.
     *
     * @throws RevisionMismatchException if the revision differs
     */
    void purge(String key, long revision, Duration timeToLive);

    /**
     * Removes all entries of the matching keys immediately and without markers, so watches are not notified.
     *
     * @param filter a key, with wildcards
     * @return how many entries were removed, markers included
     */
    long removeAll(String filter);

    /** Returns the keys that have a value, ordered by their latest change and optionally filtered, e.g. by {@code orders.*}. */
    List<String> keys(String... filters);

    /** Returns the retained history of a key, oldest first, including markers. */
    List<BucketEntry<T>> history(String key);

    /** Watches the whole bucket; see {@link #watch(List, BucketWatcher, KeyValueWatchOption...)}. */
    BucketWatch watch(BucketWatcher<T> watcher, KeyValueWatchOption... options);

    /**
     * Delivers the latest entry of each matching key and then every change, until closed. After a connection loss, the watch resumes after the
     * last delivered change.
     *
     * @param filters keys, with wildcards
     */
    BucketWatch watch(List<String> filters, BucketWatcher<T> watcher, KeyValueWatchOption... options);

    /** Size and configuration of the bucket. */
    KeyValueStatus status();
}
