package dev.natsbroker.autoconfigure.endpoint;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.asyncapi.AsyncApiCustomizer;
import dev.natsbroker.spring.asyncapi.AsyncApiGenerator;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.topology.Topology;
import java.util.Arrays;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import tools.jackson.databind.json.JsonMapper;

/**
 * Auto-configuration for the {@code /actuator/asyncapi} endpoint.
 *
 * @since 0.4.0
 */
@AutoConfiguration(after = NatsAutoConfiguration.class)
@ConditionalOnClass({NatsConnections.class, ConditionalOnAvailableEndpoint.class, JsonMapper.class})
@ConditionalOnBean({NatsConnections.class, Topology.class})
@ConditionalOnAvailableEndpoint(AsyncApiEndpoint.class)
public final class AsyncApiEndpointAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    @Conditional(IdIsFree.class)
    AsyncApiEndpoint natsAsyncApiEndpoint(
            NatsListenerEndpointRegistry listeners,
            Topology topology,
            NatsConnections connections,
            PayloadConverters converters,
            ObjectProvider<JsonMapper> mapper,
            ObjectProvider<AsyncApiCustomizer> customizers,
            Environment environment) {
        return new AsyncApiEndpoint(
                new AsyncApiGenerator(
                        listeners, topology, connections, converters, mapper.getIfUnique(JsonMapper::shared)),
                environment.getProperty("spring.application.name", "application"),
                environment.getProperty("spring.application.version", "unspecified"),
                customizers.orderedStream().toList());
    }

    /** Two endpoints with one id fail the start, and an application may have its own description already. */
    static final class IdIsFree implements ConfigurationCondition {
        @Override
        public ConfigurationPhase getConfigurationPhase() {
            return ConfigurationPhase.REGISTER_BEAN;
        }

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            ConfigurableListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
            return Arrays.stream(beans.getBeanDefinitionNames())
                    .map(name -> beans.findAnnotationOnBean(name, Endpoint.class, false))
                    .noneMatch(endpoint -> endpoint != null && endpoint.id().equalsIgnoreCase("asyncapi"));
        }
    }
}
