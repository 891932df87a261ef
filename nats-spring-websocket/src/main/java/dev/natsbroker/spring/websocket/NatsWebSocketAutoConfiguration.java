package dev.natsbroker.spring.websocket;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.core.NatsConnections;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.messaging.simp.broker.AbstractBrokerMessageHandler;
import org.springframework.messaging.simp.broker.SimpleBrokerMessageHandler;
import org.springframework.messaging.simp.config.AbstractMessageBrokerConfiguration;
import org.springframework.messaging.simp.stomp.StompBrokerRelayMessageHandler;
import org.springframework.messaging.simp.user.SimpUserRegistry;
import org.springframework.messaging.simp.user.UserDestinationMessageHandler;

/**
 * Auto-configuration that lets an application with Spring's simple STOMP broker reach the browsers of all its instances.
 *
 * @since 0.4.0
 */
@AutoConfiguration(after = NatsAutoConfiguration.class)
@ConditionalOnBean({AbstractMessageBrokerConfiguration.class, NatsConnections.class})
@ConditionalOnBooleanProperty(name = "nats.stomp.enabled", matchIfMissing = true)
@EnableConfigurationProperties(NatsStompProperties.class)
@RegisterReflectionForBinding({Envelope.Head.class, RegistryReport.class})
public final class NatsWebSocketAutoConfiguration {

    private static final Logger log = LoggerFactory.getLogger(NatsWebSocketAutoConfiguration.class);

    @Bean
    static UserRegistryPostProcessor natsUserRegistryPostProcessor() {
        return new UserRegistryPostProcessor();
    }

    /** Null with a relay: whether there is one is known only once Spring has asked the application's configurers. */
    @Bean
    @Nullable
    StompBridge natsStompBridge(
            ObjectProvider<AbstractBrokerMessageHandler> brokers,
            UserDestinationMessageHandler userDestinationMessageHandler,
            @Qualifier(UserRegistryPostProcessor.REGISTRY) SimpUserRegistry userRegistry,
            NatsConnections connections,
            NatsStompProperties properties,
            Environment environment) {
        if (brokers.stream().anyMatch(StompBrokerRelayMessageHandler.class::isInstance)) {
            log.warn(
                    "WebSocket messages do not go through NATS, because the application has a STOMP broker relay. Replace"
                            + " enableStompBrokerRelay by enableSimpleBroker, or set nats.stomp.enabled=false");
            return null;
        }
        if (!(userRegistry instanceof SharedUserRegistry registry)) {
            throw new IllegalStateException("Cannot share the users of the bean 'userRegistry', a "
                    + userRegistry.getClass().getName() + "; use Spring's own, or set nats.stomp.enabled=false");
        }
        StompSubjects subjects =
                StompSubjects.below(properties.getSubjectPrefix(), environment.getProperty("spring.application.name"));
        InstanceLink link = new InstanceLink(connections.get(properties.getConnection()), subjects, properties);
        MessageForwarder forwarder =
                new MessageForwarder(simpleBroker(brokers), userDestinationMessageHandler, registry, subjects, link);
        return new StompBridge(link, subjects, forwarder, registry, properties.getInstanceTimeout());
    }

    private static AbstractBrokerMessageHandler simpleBroker(ObjectProvider<AbstractBrokerMessageHandler> brokers) {
        return brokers.stream()
                .filter(SimpleBrokerMessageHandler.class::isInstance)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("The application has no simple STOMP broker to connect to"
                        + " NATS; call enableSimpleBroker, or set nats.stomp.enabled=false"));
    }
}
