package dev.natsbroker.spring.cloud.stream.config;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsProperties;
import dev.natsbroker.spring.cloud.stream.inbound.UnreadableElements;
import dev.natsbroker.spring.cloud.stream.outbound.Unconfirmed;
import dev.natsbroker.spring.cloud.stream.properties.NatsExtendedBindingProperties;
import java.util.Map;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.stream.config.BindingHandlerAdvise.MappingsProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;

/**
 * The binder's beans in the application context: the prefix of default properties, and components that must stop before the connection.
 *
 * @since 0.2.0
 */
@AutoConfiguration(after = NatsAutoConfiguration.class)
public final class NatsBinderAutoConfiguration {

    @Bean
    MappingsProvider natsExtendedPropertiesDefaultMappingsProvider() {
        return () -> Map.of(
                ConfigurationPropertyName.of("spring.cloud.stream.nats.bindings"),
                ConfigurationPropertyName.of(NatsExtendedBindingProperties.DEFAULTS_PREFIX));
    }

    @Bean
    static CountingFluxChannels natsBinderFluxChannels(GenericApplicationContext context) {
        return new CountingFluxChannels(context);
    }

    @Bean
    UnreadableElements natsBinderUnreadableElements() {
        return new UnreadableElements();
    }

    @Bean
    @ConditionalOnBean(NatsProperties.class)
    Unconfirmed natsBinderUnconfirmed(NatsProperties properties) {
        return new Unconfirmed(properties.getJetstream().getPublishTimeout());
    }
}
