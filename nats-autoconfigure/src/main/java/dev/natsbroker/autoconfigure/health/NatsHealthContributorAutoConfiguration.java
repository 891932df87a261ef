package dev.natsbroker.autoconfigure.health;

import dev.natsbroker.autoconfigure.client.ApplicationPermissions;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.avro.SchemaRegistration;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.CompositeHealthContributorConfiguration;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Auto-configuration for the health of connections and their listeners: a single indicator, or one per connection under its name.
 *
 * @since 0.1.0
 */
@AutoConfiguration(after = NatsAutoConfiguration.class)
@ConditionalOnClass({NatsConnectionFactory.class, ConditionalOnEnabledHealthIndicator.class, HealthContributor.class})
@ConditionalOnBean(NatsConnections.class)
@ConditionalOnEnabledHealthIndicator("nats")
public final class NatsHealthContributorAutoConfiguration
        extends CompositeHealthContributorConfiguration<NatsHealthIndicator, NatsConnectionFactory> {

    NatsHealthContributorAutoConfiguration(
            ObjectProvider<NatsListenerEndpointRegistry> registries,
            ObjectProvider<ApplicationPermissions> permissions) {
        super(connection -> indicatorOf(connection, registries, permissions.getIfAvailable()));
    }

    private static NatsHealthIndicator indicatorOf(
            NatsConnectionFactory connection,
            ObjectProvider<NatsListenerEndpointRegistry> registries,
            @Nullable ApplicationPermissions permissions) {
        Supplier<Collection<NatsListenerContainer>> listeners = () -> registries.stream()
                .flatMap(registry -> registry.getContainers().stream())
                .toList();
        return permissions == null
                ? new NatsHealthIndicator(connection, listeners)
                : new NatsHealthIndicator(connection, listeners, () -> permissions.of(connection));
    }

    @Bean
    @ConditionalOnMissingBean(name = {"natsHealthIndicator", "natsHealthContributor"})
    HealthContributor natsHealthContributor(NatsConnections connections) {
        return createContributor(connections.getAll().stream()
                .collect(Collectors.toMap(NatsConnectionFactory::getName, Function.identity())));
    }

    /** Down while a schema is refused that could not be checked at the start. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.apache.avro.Schema")
    @ConditionalOnBean(SchemaRegistration.class)
    static class Schemas {
        @Bean
        @ConditionalOnMissingBean(name = "natsSchemasHealthIndicator")
        HealthIndicator natsSchemasHealthIndicator(SchemaRegistration registration) {
            return () -> {
                List<String> refusals = registration.refusals();
                return (refusals.isEmpty() ? Health.up() : Health.down().withDetail("refused", refusals)).build();
            };
        }
    }
}
