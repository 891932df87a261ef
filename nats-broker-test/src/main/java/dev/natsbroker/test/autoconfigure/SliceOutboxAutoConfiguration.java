package dev.natsbroker.test.autoconfigure;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsOutboxAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureAfter;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Conditional;

/** Gives a slice the outbox only if it has a database, so that others start. No component, so that no scan finds it. */
@AutoConfigureAfter(
        value = NatsAutoConfiguration.class,
        name = {
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
            "org.springframework.boot.jdbc.test.autoconfigure.TestDatabaseAutoConfiguration",
            "org.springframework.boot.r2dbc.autoconfigure.R2dbcAutoConfiguration"
        })
@Conditional(SliceOutboxAutoConfiguration.HasDatabase.class)
@ImportAutoConfiguration(NatsOutboxAutoConfiguration.class)
final class SliceOutboxAutoConfiguration {

    static final class HasDatabase extends AnyNestedCondition {
        HasDatabase() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @ConditionalOnBean(type = "javax.sql.DataSource")
        static final class Jdbc {}

        @ConditionalOnBean(type = "io.r2dbc.spi.ConnectionFactory")
        static final class R2dbc {}

        @ConditionalOnBean(type = "dev.natsbroker.spring.outbox.OutboxDatabase")
        static final class Declared {}
    }
}
