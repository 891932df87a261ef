package dev.natsbroker.spring.cache;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Computes the time to live of a cache entry.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface TimeToLive {
    /**
     * Returns the entry's time to live, which is rounded up to whole seconds and must be at least one second; null for no expiration.
     *
     * @param value the value, null if null is cached
     */
    @Nullable
    Duration of(Object key, @Nullable Object value);
}
