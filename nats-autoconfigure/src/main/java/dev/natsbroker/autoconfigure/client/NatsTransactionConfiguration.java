package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.autoconfigure.client.NatsProperties.AfterCommitTarget;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.transaction.MessagePort;
import dev.natsbroker.spring.transaction.Outbox;
import dev.natsbroker.spring.transaction.PublishFailureListener;
import dev.natsbroker.spring.transaction.ReactiveOutbox;
import dev.natsbroker.spring.transaction.ReactiveTransactionalPublisher;
import dev.natsbroker.spring.transaction.RetryingPort;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;

/** Configuration for publishing after a transaction commits. Lazy, so that it costs nothing unless it is used. */
@Configuration(proxyBeanMethods = false)
@Lazy
@ConditionalOnClass(TransactionSynchronization.class)
class NatsTransactionConfiguration {

    @Bean
    @ConditionalOnMissingBean
    TransactionalPublisher natsTransactionalPublisher(
            NatsProperties properties,
            NatsConnectionFactory connections,
            NatsOperations nats,
            JetStreamOperations jetStream,
            PayloadConverters converters,
            ObjectProvider<Outbox> outboxes,
            ObjectProvider<PublishFailureListener> listener,
            ObjectProvider<SendInterceptor> interceptors,
            ConfigurableApplicationContext context) {
        boolean hasReactiveTransactions = Beans.exist(context, ReactiveTransactionManager.class);
        if (hasReactiveTransactions && !Beans.exist(context, PlatformTransactionManager.class)) {
            throw new IllegalStateException("TransactionalPublisher cannot see the application's reactive transactions,"
                    + " and would publish although they roll back; use ReactiveTransactionalPublisher with R2DBC and"
                    + " nats.outbox.enabled=true, or a template where no transaction is meant");
        }
        Outbox outbox = outboxes.getIfAvailable();
        TransactionalPublisher publisher;
        if (outbox == null) {
            MissingOutbox.check(context);
            MessagePort port = properties.getAfterCommit() == AfterCommitTarget.CORE
                    ? RetryingPort.toSubscribers(nats, connections, properties.getAfterCommitTimeout())
                    : RetryingPort.toStreams(jetStream, connections, properties.getAfterCommitTimeout());
            publisher = new TransactionalPublisher(
                    port, converters, listener.getIfUnique(() -> (unpublished, cause) -> {}));
        } else {
            publisher = TransactionalPublisher.withOutbox(outbox, converters);
        }
        publisher.useSendInterceptors(SendInterceptors.ofBeans(interceptors));
        return hasReactiveTransactions ? publisher.besideReactiveTransactions() : publisher;
    }

    /** The bean exists also where it cannot work, so that the failure says what is missing. */
    @Configuration(proxyBeanMethods = false)
    @Lazy
    @ConditionalOnClass(value = TransactionSynchronization.class, name = "reactor.core.publisher.Mono")
    static class ReactiveConfiguration {
        private static final String PUBLISHER = "natsReactiveTransactionalPublisher";

        @Bean(PUBLISHER)
        @ConditionalOnMissingBean
        ReactiveTransactionalPublisher natsReactiveTransactionalPublisher(
                NatsProperties properties,
                PayloadConverters converters,
                ObjectProvider<ReactiveOutbox> outboxes,
                ObjectProvider<SendInterceptor> interceptors,
                ConfigurableApplicationContext context) {
            ReactiveOutbox outbox = outboxes.getIfAvailable();
            if (outbox == null) {
                throw withoutOutbox(properties, context);
            }
            Beans.whenComplete(context, () -> ReactiveListeners.refuseAround(PUBLISHER, context.getBeanFactory()));
            ReactiveTransactionalPublisher publisher = new ReactiveTransactionalPublisher(outbox, converters);
            publisher.useSendInterceptors(SendInterceptors.ofBeans(interceptors));
            return publisher;
        }

        private static RuntimeException withoutOutbox(
                NatsProperties properties, ConfigurableApplicationContext context) {
            if (!properties.getOutbox().isEnabled()) {
                return new InvalidNatsPropertiesException(
                        "outbox.enabled",
                        "not true",
                        "ReactiveTransactionalPublisher needs the outbox's table; set nats.outbox.enabled=true",
                        null);
            }
            return Beans.exist(context, Outbox.class)
                    ? NatsOutboxAutoConfiguration.unusable(
                            "ReactiveTransactionalPublisher needs R2DBC; add spring-boot-starter-r2dbc and a driver")
                    : MissingOutbox.notConfigured();
        }
    }
}
