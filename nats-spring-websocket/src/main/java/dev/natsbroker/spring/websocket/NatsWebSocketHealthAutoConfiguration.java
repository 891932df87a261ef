package dev.natsbroker.spring.websocket;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration for the health of WebSocket messaging across instances.
 *
 * @since 0.4.0
 */
@AutoConfiguration(after = NatsWebSocketAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
@ConditionalOnBean(StompBridge.class)
@ConditionalOnEnabledHealthIndicator("nats-stomp")
public final class NatsWebSocketHealthAutoConfiguration {

    /** Null with a STOMP broker relay, like the bridge. */
    @Bean
    @ConditionalOnMissingBean(name = "natsStompHealthIndicator")
    @Nullable
    HealthIndicator natsStompHealthIndicator(ObjectProvider<StompBridge> bridge) {
        StompBridge present = bridge.getIfAvailable();
        return present == null ? null : new StompHealthIndicator(present);
    }
}
