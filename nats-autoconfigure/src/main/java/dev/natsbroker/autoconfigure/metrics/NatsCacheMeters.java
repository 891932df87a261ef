package dev.natsbroker.autoconfigure.metrics;

import dev.natsbroker.spring.cache.NatsCache;
import dev.natsbroker.spring.cache.NatsCacheManager;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Gives each cache Micrometer's standard meters. Spring Boot would bind only those that exist at startup, and ours are created on demand. */
final class NatsCacheMeters implements SmartInitializingSingleton {
    private final ListableBeanFactory beans;
    private final MeterRegistry registry;

    NatsCacheMeters(ListableBeanFactory beans, MeterRegistry registry) {
        this.beans = beans;
        this.registry = registry;
    }

    @Override
    public void afterSingletonsInstantiated() {
        beans.getBeansOfType(NatsCacheManager.class, false, false)
                .forEach((name, manager) -> manager.forEachCache(cache -> new Binder(cache, name).bindTo(registry)));
    }

    private static final class Binder extends CacheMeterBinder<NatsCache> {
        private final NatsCache cache;

        /** Prometheus needs the same tags on the meters of all caches, so these are Spring Boot's. */
        Binder(NatsCache cache, String manager) {
            super(
                    cache,
                    cache.getName(),
                    Tags.of(
                            "cache.manager",
                            manager.replaceFirst("(?i)(?<=.)cacheManager$", ""),
                            "name",
                            cache.getName()));
            this.cache = cache;
        }

        /** All instances share the entries, and only the server sees them expire. */
        @Override
        protected @Nullable Long size() {
            return null;
        }

        @Override
        protected @Nullable Long evictionCount() {
            return null;
        }

        @Override
        protected long hitCount() {
            return cache.hits();
        }

        @Override
        protected Long missCount() {
            return cache.misses();
        }

        @Override
        protected long putCount() {
            return cache.puts();
        }

        @Override
        protected void bindImplementationSpecificMetrics(MeterRegistry unused) {}
    }
}
