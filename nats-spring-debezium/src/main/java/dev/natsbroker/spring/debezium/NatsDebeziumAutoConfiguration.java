package dev.natsbroker.spring.debezium;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.lock.NatsLockRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration for the sources below {@code nats.sources}, with their health, meters and actuator endpoint.
 *
 * @since 0.5.0
 */
@AutoConfiguration(after = NatsAutoConfiguration.class)
@ConditionalOnBean(NatsConnections.class)
public final class NatsDebeziumAutoConfiguration {
    @Bean
    ChangeSources natsChangeSources(
            Environment environment,
            JetStreamOperations jetStream,
            KeyValueOperations keyValue,
            NatsLockRegistry locks) {
        return new ChangeSources(SourceSettings.bindAll(environment).entrySet().stream()
                .map(source ->
                        Source.of(source.getKey(), source.getValue(), jetStream, keyValue, locks, Clock.systemUTC()))
                .toList());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
    @ConditionalOnEnabledHealthIndicator("nats-sources")
    static class SourcesHealth {
        @Bean
        @ConditionalOnMissingBean(name = "natsSourcesHealthIndicator")
        HealthIndicator natsSourcesHealthIndicator(ChangeSources sources) {
            return new SourcesHealthIndicator(sources);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
    static class SourcesActuator {
        @Bean
        @ConditionalOnAvailableEndpoint
        SourcesEndpoint natsSourcesEndpoint(ChangeSources sources) {
            return new SourcesEndpoint(sources);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class SourcesMetrics {
        @Bean
        SourceMeters natsSourceMeters(ChangeSources sources) {
            return new SourceMeters(sources);
        }
    }
}
