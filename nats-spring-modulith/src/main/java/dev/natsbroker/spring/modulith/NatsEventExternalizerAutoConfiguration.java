package dev.natsbroker.spring.modulith;

import dev.natsbroker.spring.core.JetStreamOperations;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.ExternalizationMode;
import org.springframework.modulith.events.config.EventExternalizationAutoConfiguration;
import org.springframework.modulith.events.support.EventExternalizerModuleListener;
import org.springframework.modulith.events.support.OutboxEventExternalizer;
import org.springframework.modulith.events.support.OutboxEventExternalizerFactory;

/**
 * Auto-configuration that publishes {@code @Externalized} events to streams, controlled by Spring Modulith's common externalization properties.
 *
 * @since 0.2.0
 */
@AutoConfiguration(after = EventExternalizationAutoConfiguration.class)
@ConditionalOnBooleanProperty(name = "spring.modulith.events.externalization.enabled", matchIfMissing = true)
public final class NatsEventExternalizerAutoConfiguration {

    /** Publishes events after the transaction has committed. */
    @Bean
    @ConditionalOnProperty(name = ExternalizationMode.PROPERTY, havingValue = "module-listener", matchIfMissing = true)
    EventExternalizerModuleListener natsEventExternalizer(
            EventExternalizationConfiguration configuration, JetStreamOperations jetStream, BeanFactory beanFactory) {
        return new EventExternalizerModuleListener(
                configuration, new JetStreamTransport(configuration, jetStream, beanFactory));
    }

    /** Publishes the events that an outbox handler passes to it. */
    @Bean
    @ConditionalOnProperty(name = ExternalizationMode.PROPERTY, havingValue = "outbox")
    OutboxEventExternalizer natsOutboxEventExternalizer(
            OutboxEventExternalizerFactory factory,
            EventExternalizationConfiguration configuration,
            JetStreamOperations jetStream,
            BeanFactory beanFactory) {
        return factory.forTransport(new JetStreamTransport(configuration, jetStream, beanFactory));
    }
}
