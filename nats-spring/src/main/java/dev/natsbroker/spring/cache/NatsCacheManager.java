package dev.natsbroker.spring.cache;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.bucket.KeyTokens;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.AbstractCacheManager;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/**
 * A cache manager backed by key-value buckets. Does not contact the server until a cache is used.
 *
 * @since 0.1.0
 */
public final class NatsCacheManager extends AbstractCacheManager implements EnvironmentAware {
    private static final Duration LOAD_WAIT = Duration.ofSeconds(30);

    private final KeyValueOperations keyValue;
    private final PayloadConverters converters;
    private final NatsCacheConfiguration defaults;
    private final Map<String, NatsCacheConfiguration> configured;
    private Executor executor = new SimpleAsyncTaskExecutor(new FreshThreads("nats-cache-"));
    private Duration loadWait = LOAD_WAIT;
    private boolean dynamic = true;
    private @Nullable String applicationName;
    private volatile Consumer<NatsCache> onCreation = cache -> {};

    /** Creates a manager that creates caches on demand, all with the same configuration. */
    public NatsCacheManager(
            KeyValueOperations keyValue, PayloadConverters converters, NatsCacheConfiguration defaults) {
        this(keyValue, converters, defaults, Map.of());
    }

    /**
     * Creates a manager with per-cache configurations.
     *
     * @param converters for caches with a value type
     * @param defaults for caches that are not in {@code configured}
     * @param configured configurations by cache name
     */
    public NatsCacheManager(
            KeyValueOperations keyValue,
            PayloadConverters converters,
            NatsCacheConfiguration defaults,
            Map<String, NatsCacheConfiguration> configured) {
        CacheKeys.requireReadable();
        this.keyValue = keyValue;
        this.converters = converters;
        this.defaults = defaults;
        this.configured = Map.copyOf(configured);
    }

    /** Sets whether caches that are not configured are created on demand; true by default. */
    public void setDynamic(boolean dynamic) {
        this.dynamic = dynamic;
    }

    /** Sets the executor on which asynchronous operations block for the server; a thread per operation by default. */
    public void setExecutor(Executor executor) {
        this.executor = executor;
    }

    /** Sets how long a thread waits for another thread's load of the same key before it loads the value itself; 30 s by default. */
    public void setLoadWait(Duration loadWait) {
        this.loadWait = loadWait;
    }

    /** Sets the application to which the entries in the default bucket belong; for a bean, {@code spring.application.name} by default. */
    public void setApplicationName(String applicationName) {
        this.applicationName = applicationName;
    }

    @Override
    public void setEnvironment(Environment environment) {
        if (applicationName == null) {
            applicationName = environment.getProperty("spring.application.name");
        }
    }

    @Override
    protected Collection<? extends Cache> loadCaches() {
        if (dynamic && !defaults.isBucketChosen()) {
            requireApplicationName();
        }
        return configured.entrySet().stream()
                .map(entry -> newCache(entry.getKey(), entry.getValue()))
                .toList();
    }

    @Override
    protected @Nullable Cache getMissingCache(String name) {
        return dynamic ? newCache(name, defaults) : null;
    }

    private NatsCache newCache(String name, NatsCacheConfiguration configuration) {
        String owner = configuration.isBucketChosen() ? "" : KeyTokens.prefixOf(requireApplicationName());
        String prefix = owner + KeyTokens.encode(name) + ".";
        NatsCache cache = new NatsCache(name, prefix, configuration, keyValue, converters, executor, loadWait);
        onCreation.accept(cache);
        return cache;
    }

    /**
     * Passes the caches that exist to {@code action}, and later each that is created.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void forEachCache(Consumer<NatsCache> action) {
        onCreation = action;
        for (String name : getCacheNames()) {
            if (lookupCache(name) instanceof NatsCache cache) {
                action.accept(cache);
            }
        }
    }

    private String requireApplicationName() {
        if (applicationName == null || applicationName.isBlank()) {
            throw new IllegalStateException("spring.application.name is not set, so this application's caches cannot be"
                    + " told from those of others in the bucket '" + NatsCacheConfiguration.DEFAULT_BUCKET
                    + "'; set it, or name a bucket with nats.cache.bucket. In code, call setApplicationName, or"
                    + " withBucket on the configuration");
        }
        return applicationName;
    }
}
