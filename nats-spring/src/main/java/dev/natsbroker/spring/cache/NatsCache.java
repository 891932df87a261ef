package dev.natsbroker.spring.cache;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.cache.CacheKeys.Encoded;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.cache.support.NullValue;

/**
 * A Spring cache that stores its entries in a key-value bucket under {@code cacheName.key}, and in the default bucket under
 * {@code app=name.cacheName.key}. {@link CacheKeys} encodes the key.
 *
 * <p>{@code get(key, Callable)} and {@code retrieve(key, Supplier)} synchronize the loading of a key within this JVM; other JVMs load
 * independently. NATS errors are thrown as {@link NatsException}, and Spring's {@code CacheErrorHandler} decides whether an unavailable cache
 * is an error or a miss. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class NatsCache extends AbstractValueAdaptingCache {
    private static final int CREATE_ATTEMPTS = 3;

    private final String name;
    private final NatsCacheConfiguration configuration;
    private final CacheEntries entries;
    private final CacheValues values;
    private final Executor executor;
    private final Duration loadWait;
    private final KeyLocks loading = new KeyLocks();
    private final Map<Encoded, CompletableFuture<@Nullable Object>> retrieving = new ConcurrentHashMap<>();
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final LongAdder puts = new LongAdder();

    NatsCache(
            String name,
            String keyPrefix,
            NatsCacheConfiguration configuration,
            KeyValueOperations keyValue,
            PayloadConverters converters,
            Executor executor,
            Duration loadWait) {
        super(configuration.cacheNulls());
        this.name = name;
        this.configuration = configuration;
        this.entries = new CacheEntries(keyValue, configuration.bucket(), keyPrefix);
        this.values = new CacheValues(name, converters, configuration.valueType());
        this.executor = executor;
        this.loadWait = loadWait;
    }

    @Override
    public String getName() {
        return name;
    }

    /** The bucket, which other caches may share. */
    @Override
    public Object getNativeCache() {
        return entries.bucket();
    }

    /** Returns the configuration of this cache. */
    public NatsCacheConfiguration getConfiguration() {
        return configuration;
    }

    /** How many reads of this instance have found an entry. */
    public long hits() {
        return hits.sum();
    }

    /** How many reads of this instance have found none. */
    public long misses() {
        return misses.sum();
    }

    /** How many entries this instance has stored. */
    public long puts() {
        return puts.sum();
    }

    @Override
    protected @Nullable Object lookup(Object key) {
        Object found = find(CacheKeys.of(key));
        (found == null ? misses : hits).increment();
        return found;
    }

    private @Nullable Object find(Encoded key) {
        byte[] stored = entries.get(key);
        return stored == null ? null : toStoreValue(values.read(key.name(), stored));
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        put(key, value, configuration.timeToLive().of(key, value));
    }

    /** Stores an entry with its own time to live; null for no expiration. */
    public void put(Object key, @Nullable Object value, @Nullable Duration timeToLive) {
        entries.put(CacheKeys.of(key), write(value), timeToLive);
        puts.increment();
    }

    private byte[] write(@Nullable Object value) {
        Object stored = toStoreValue(value);
        return values.write(stored == NullValue.INSTANCE ? null : stored);
    }

    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        byte[] stored = write(value);
        Duration timeToLive = configuration.timeToLive().of(key, value);
        Encoded encoded = CacheKeys.of(key);
        for (int i = 0; i < CREATE_ATTEMPTS; i++) {
            if (entries.create(encoded, stored, timeToLive)) {
                puts.increment();
                return null;
            }
            ValueWrapper present = toValueWrapper(find(encoded));
            if (present != null) {
                return present;
            }
        }
        throw new NatsException("Cannot put key '" + key + "' into cache '" + name
                + "' if absent: it appears and disappears; is its time to live too short?");
    }

    @Override
    public void evict(Object key) {
        entries.remove(CacheKeys.encode(key));
    }

    @Override
    public boolean evictIfPresent(Object key) {
        Encoded encoded = CacheKeys.of(key);
        boolean present = entries.get(encoded) != null;
        entries.remove(encoded.name());
        return present;
    }

    @Override
    public void clear() {
        entries.clear();
    }

    @Override
    public boolean invalidate() {
        return entries.clear();
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> @Nullable T get(Object key, Callable<T> valueLoader) {
        ValueWrapper present = get(key);
        return present == null ? loadOnce(key, valueLoader) : (T) present.get();
    }

    @SuppressWarnings("unchecked")
    private <T> @Nullable T loadOnce(Object key, Callable<T> valueLoader) {
        Encoded encoded = CacheKeys.of(key);
        boolean locked = lock(encoded.digest(), key);
        try {
            ValueWrapper present = toValueWrapper(find(encoded));
            return present == null ? load(key, valueLoader) : (T) present.get();
        } finally {
            loading.release(encoded.digest(), locked);
        }
    }

    /** After the wait times out, the caller loads the value itself: loaders may be waiting for each other's keys. */
    private boolean lock(String digest, Object key) {
        try {
            return loading.acquire(digest, loadWait);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsException(
                    "Interrupted while another thread loads key '" + key + "' of cache '" + name + "'", e);
        }
    }

    private <T> @Nullable T load(Object key, Callable<T> valueLoader) {
        T value;
        try {
            value = valueLoader.call();
        } catch (Exception e) {
            throw new ValueRetrievalException(key, valueLoader, e);
        }
        put(key, value);
        return value;
    }

    @Override
    public CompletableFuture<?> retrieve(Object key) {
        return CompletableFuture.<@Nullable Object>supplyAsync(() -> retrieved(key), executor);
    }

    private @Nullable Object retrieved(Object key) {
        ValueWrapper present = get(key);
        return present == null || isAllowNullValues() ? present : present.get();
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> valueLoader) {
        Encoded encoded = CacheKeys.of(key);
        CompletableFuture<@Nullable Object> mine = new CompletableFuture<>();
        CompletableFuture<@Nullable Object> running = retrieving.putIfAbsent(encoded, mine);
        if (running == null) {
            retrieveOrLoad(key, valueLoader).whenComplete((value, failure) -> {
                retrieving.remove(encoded, mine);
                complete(mine, value, failure);
            });
        }
        return (CompletableFuture<T>) (running == null ? mine : running).copy();
    }

    private <T> CompletableFuture<@Nullable T> retrieveOrLoad(Object key, Supplier<CompletableFuture<T>> valueLoader) {
        return CompletableFuture.<@Nullable ValueWrapper>supplyAsync(() -> get(key), executor)
                .thenCompose(present -> present == null ? load(key, valueLoader) : completed(present));
    }

    @SuppressWarnings("unchecked")
    private static <T> CompletableFuture<@Nullable T> completed(ValueWrapper present) {
        return CompletableFuture.completedFuture((T) present.get());
    }

    private <T> CompletableFuture<@Nullable T> load(Object key, Supplier<CompletableFuture<T>> valueLoader) {
        return valueLoader
                .get()
                .<@Nullable T>thenApplyAsync(
                        value -> {
                            put(key, value);
                            return value;
                        },
                        executor);
    }

    private static void complete(
            CompletableFuture<@Nullable Object> future, @Nullable Object value, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }
}
