package dev.natsbroker.autoconfigure.health;

import dev.natsbroker.autoconfigure.client.NatsOutboxAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsProperties;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Auto-configuration for the health of the outbox.
 *
 * @since 0.4.0
 */
@AutoConfiguration(after = NatsOutboxAutoConfiguration.class)
@ConditionalOnClass({JdbcOutbox.class, JdbcTemplate.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnBean({JdbcOutbox.class, NatsProperties.class})
@ConditionalOnEnabledHealthIndicator("nats-outbox")
public final class NatsOutboxHealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "natsOutboxHealthIndicator")
    HealthIndicator natsOutboxHealthIndicator(JdbcOutbox outbox, NatsProperties properties) {
        return new NatsOutboxHealthIndicator(outbox, properties.getOutbox().getMaxDelay());
    }
}
