package dev.natsbroker.autoconfigure.endpoint;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnections;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration for the {@code /actuator/natsfailed} endpoint.
 *
 * @since 0.11.0
 */
@AutoConfiguration(after = NatsAutoConfiguration.class)
@ConditionalOnClass({NatsConnections.class, ConditionalOnAvailableEndpoint.class})
@ConditionalOnBean(NatsConnections.class)
@ConditionalOnAvailableEndpoint(endpoint = NatsFailedEndpoint.class, exposure = EndpointExposure.WEB)
public final class NatsFailedEndpointAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    NatsFailedEndpoint natsFailedEndpoint(NatsListenerEndpointRegistry listeners) {
        return new NatsFailedEndpoint(listeners);
    }
}
