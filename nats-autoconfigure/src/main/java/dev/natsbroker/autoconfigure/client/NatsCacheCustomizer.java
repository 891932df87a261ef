package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.cache.NatsCacheConfiguration;
import java.util.Map;

/**
 * Callback for configuring individual caches. Beans of this type are called in bean order.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface NatsCacheCustomizer {
    /**
     * Customizes {@code caches}.
     *
     * @param caches configurations by cache name, including the caches in {@code nats.cache.names}
     * @param defaults the configuration of all other caches
     */
    void customize(Map<String, NatsCacheConfiguration> caches, NatsCacheConfiguration defaults);
}
