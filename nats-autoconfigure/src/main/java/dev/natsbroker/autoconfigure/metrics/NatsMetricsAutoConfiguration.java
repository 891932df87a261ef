package dev.natsbroker.autoconfigure.metrics;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnections;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Meters of connections, listeners and caches.
 *
 * @since 0.1.0
 */
@AutoConfiguration(
        after = NatsAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration"
        })
@ConditionalOnClass({NatsConnections.class, MeterRegistry.class})
@ConditionalOnBean({NatsConnections.class, MeterRegistry.class})
public final class NatsMetricsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    NatsConnectionMeters natsConnectionMeters(NatsConnections connections) {
        return new NatsConnectionMeters(connections.getAll());
    }

    /** No bean injects the meters of listeners and caches, which are bound after all singletons have been created. */
    @Bean
    static LazyInitializationExcludeFilter natsListenerMetersLazyInitializationExcludeFilter() {
        return LazyInitializationExcludeFilter.forBeanTypes(NatsListenerMeters.class, NatsCacheMeters.class);
    }

    @Bean
    @ConditionalOnMissingBean
    NatsListenerMeters natsListenerMeters(NatsListenerEndpointRegistry listeners, MeterRegistry registry) {
        return new NatsListenerMeters(listeners, registry);
    }

    @Bean
    NatsCacheMeters natsCacheMeters(ListableBeanFactory beans, MeterRegistry registry) {
        return new NatsCacheMeters(beans, registry);
    }
}
