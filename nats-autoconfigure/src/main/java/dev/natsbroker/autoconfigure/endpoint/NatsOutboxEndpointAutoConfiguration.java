package dev.natsbroker.autoconfigure.endpoint;

import dev.natsbroker.autoconfigure.client.NatsOutboxAutoConfiguration;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Auto-configuration for the {@code /actuator/natsoutbox} endpoint.
 *
 * @since 0.5.0
 */
@AutoConfiguration(after = NatsOutboxAutoConfiguration.class)
@ConditionalOnClass({JdbcOutbox.class, JdbcTemplate.class, ConditionalOnAvailableEndpoint.class})
@ConditionalOnBean(JdbcOutbox.class)
@ConditionalOnAvailableEndpoint(NatsOutboxEndpoint.class)
public final class NatsOutboxEndpointAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    NatsOutboxEndpoint natsOutboxEndpoint(JdbcOutbox outbox) {
        return new NatsOutboxEndpoint(outbox);
    }
}
