package dev.natsbroker.autoconfigure.health;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.CompositeHealthContributorConfiguration;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.context.annotation.Bean;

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

    /** Creates a configuration whose indicators leave out the listeners. */
    public NatsHealthContributorAutoConfiguration() {
        super(NatsHealthIndicator::new);
    }

    @Autowired
    NatsHealthContributorAutoConfiguration(ObjectProvider<NatsListenerEndpointRegistry> registries) {
        super(connection -> new NatsHealthIndicator(
                connection,
                () -> registries.stream()
                        .flatMap(registry -> registry.getContainers().stream())
                        .toList()));
    }

    @Bean
    @ConditionalOnMissingBean(name = {"natsHealthIndicator", "natsHealthContributor"})
    HealthContributor natsHealthContributor(NatsConnections connections) {
        return createContributor(connections.getAll().stream()
                .collect(Collectors.toMap(NatsConnectionFactory::getName, Function.identity())));
    }
}
