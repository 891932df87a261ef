package dev.natsbroker.autoconfigure.metrics;

import dev.natsbroker.autoconfigure.client.NatsOutboxAutoConfiguration;
import dev.natsbroker.spring.outbox.JdbcInbox;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Meters of the outbox and the inbox.
 *
 * @since 0.4.0
 */
@AutoConfiguration(after = NatsOutboxAutoConfiguration.class)
@ConditionalOnClass({JdbcOutbox.class, JdbcTemplate.class, MeterRegistry.class})
@ConditionalOnBean(JdbcOutbox.class)
public final class NatsOutboxMetricsAutoConfiguration {

    @Bean
    NatsOutboxMeters natsOutboxMeters(JdbcOutbox outbox, ObjectProvider<JdbcInbox> inbox) {
        return new NatsOutboxMeters(outbox, inbox.getIfUnique());
    }
}
