package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.autoconfigure.client.NatsProperties.AfterCommitTarget;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.transaction.MessagePort;
import dev.natsbroker.spring.transaction.Outbox;
import dev.natsbroker.spring.transaction.PublishFailureListener;
import dev.natsbroker.spring.transaction.RetryingPort;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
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
            ObjectProvider<PublishFailureListener> listener) {
        Outbox outbox = outboxes.getIfAvailable();
        if (outbox != null) {
            return TransactionalPublisher.withOutbox(outbox, converters);
        }
        MessagePort port = properties.getAfterCommit() == AfterCommitTarget.CORE
                ? RetryingPort.toSubscribers(nats, connections, properties.getAfterCommitTimeout())
                : RetryingPort.toStreams(jetStream, connections, properties.getAfterCommitTimeout());
        return new TransactionalPublisher(port, converters, listener.getIfUnique(() -> (unpublished, cause) -> {}));
    }
}
