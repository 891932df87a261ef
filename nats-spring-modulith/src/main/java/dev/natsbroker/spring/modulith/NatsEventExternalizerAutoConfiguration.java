package dev.natsbroker.spring.modulith;

import dev.natsbroker.spring.core.JetStreamOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.ExternalizationMode;
import org.springframework.modulith.events.config.EventExternalizationAutoConfiguration;
import org.springframework.modulith.events.core.EventPublicationRepository;
import org.springframework.modulith.events.support.EventExternalizerModuleListener;
import org.springframework.modulith.events.support.OutboxEventExternalizer;
import org.springframework.modulith.events.support.OutboxEventExternalizerFactory;
import org.springframework.transaction.ReactiveTransactionManager;

/**
 * Auto-configuration that publishes {@code @Externalized} events to streams, controlled by Spring Modulith's common externalization properties.
 *
 * @since 0.2.0
 */
@AutoConfiguration(after = EventExternalizationAutoConfiguration.class)
@ConditionalOnBooleanProperty(name = "spring.modulith.events.externalization.enabled", matchIfMissing = true)
public final class NatsEventExternalizerAutoConfiguration {
    private static final Logger log = LoggerFactory.getLogger(NatsEventExternalizerAutoConfiguration.class);

    /** Publishes events after the transaction has committed. */
    @Bean
    @ConditionalOnProperty(name = ExternalizationMode.PROPERTY, havingValue = "module-listener", matchIfMissing = true)
    EventExternalizerModuleListener natsEventExternalizer(
            EventExternalizationConfiguration configuration,
            JetStreamOperations jetStream,
            ListableBeanFactory beanFactory,
            Environment environment) {
        requireRegistry(beanFactory, environment);
        warnOfReactiveTransactions(beanFactory);
        return new EventExternalizerModuleListener(
                configuration, new JetStreamTransport(configuration, jetStream, beanFactory));
    }

    private static void requireRegistry(ListableBeanFactory beans, Environment environment) {
        if (!has(beans, EventPublicationRepository.class)
                && environment.getProperty("nats.outbox.enabled", Boolean.class, true)) {
            throw new IllegalStateException("Spring Modulith has no registry of publications, so a crash or a failed"
                    + " publish would lose an externalized event; add spring-modulith-starter-jdbc, or the starter for"
                    + " your database, or set nats.outbox.enabled=false to accept that");
        }
    }

    /** Only warns, because the application's events may all come from its blocking transactions. */
    private static void warnOfReactiveTransactions(ListableBeanFactory beans) {
        if (has(beans, ReactiveTransactionManager.class)) {
            log.warn(
                    "Spring Modulith does not record the events of reactive transactions, and those can be lost; publish"
                            + " their messages with ReactiveTransactionalPublisher");
        }
    }

    private static boolean has(ListableBeanFactory beans, Class<?> type) {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false).length > 0;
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

    @Bean
    @ConditionalOnProperty(name = ExternalizationMode.PROPERTY, havingValue = "outbox")
    OutboxHandlerCheck natsOutboxHandlerCheck(ConfigurableListableBeanFactory beanFactory) {
        return new OutboxHandlerCheck(beanFactory);
    }
}
