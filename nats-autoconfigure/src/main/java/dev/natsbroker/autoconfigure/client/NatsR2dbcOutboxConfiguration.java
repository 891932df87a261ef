package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.autoconfigure.client.NatsOutboxAutoConfiguration.unusable;

import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.observation.SendObservationConvention;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.outbox.R2dbcOutbox;
import dev.natsbroker.spring.transaction.ReactiveTransactionalPublisher;
import io.micrometer.observation.ObservationRegistry;
import io.r2dbc.spi.ConnectionFactory;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Configuration for an outbox that is written through R2DBC. It looks at the application's beans when its own are made: conditions would need an
 * order after Spring Boot's transaction managers, and so move those ahead of other libraries' configurations.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass({JdbcTemplate.class, R2dbcTransactionManager.class, ConnectionFactory.class})
class NatsR2dbcOutboxConfiguration {

    /** Null unless the application has R2DBC and no blocking transactions. */
    @Bean
    @Lazy
    @Nullable
    RelayAccess natsOutboxRelayAccess(ApplicationContext context) {
        if (!hasOnlyR2dbcTransactions(context)) {
            return null;
        }
        if (Beans.exist(context, DataSource.class)) {
            DataSource dataSource = context.getBean(DataSource.class);
            return new RelayAccess(dataSource, new JdbcTransactionManager(dataSource), null);
        }
        if (!isPresent("com.zaxxer.hikari.HikariDataSource", context)
                || !isPresent("org.springframework.boot.jdbc.DatabaseDriver", context)) {
            throw unusable("the relay needs JDBC beside R2DBC; add spring-boot-starter-jdbc and a JDBC driver");
        }
        return RelayConnections.pool(context, context.getEnvironment());
    }

    private static boolean isPresent(String type, ApplicationContext context) {
        return ClassUtils.isPresent(type, context.getClassLoader());
    }

    private static boolean hasOnlyR2dbcTransactions(ListableBeanFactory beans) {
        return Beans.exist(beans, ConnectionFactory.class) && !Beans.exist(beans, PlatformTransactionManager.class);
    }

    /** Lazy, because an application may have its outbox in JDBC, and use R2DBC for another database. */
    @Bean
    @Lazy
    R2dbcOutbox natsR2dbcOutbox(
            JdbcOutbox relayed,
            ObjectProvider<ConnectionFactory> factories,
            NatsConnectionFactory connections,
            ObjectProvider<ObservationRegistry> registry,
            ObjectProvider<SendObservationConvention> convention) {
        ConnectionFactory factory = factories.getIfUnique();
        if (factory == null) {
            throw unusable("ReactiveTransactionalPublisher finds no R2DBC ConnectionFactory bean, or several and none"
                    + " is primary; set spring.r2dbc.url, or mark that of the outbox's database with @Primary");
        }
        return new R2dbcOutbox(
                relayed,
                factory,
                new SendObservations(
                        registry.getIfUnique(() -> ObservationRegistry.NOOP),
                        convention.getIfUnique(),
                        connections.getName()));
    }

    /** Otherwise lazy initialization would hide listeners from their check, and make the outbox on the first request's event loop. */
    @Bean
    static LazyInitializationExcludeFilter natsReactivePublisherUsers() {
        return (name, definition, type) -> {
            try {
                return holdsPublisher(type) || ReactiveListeners.areIn(type);
            } catch (
                    IllegalStateException
                            e) { // its members refer to a missing class, so Spring finds no listeners either
                return false;
            }
        };
    }

    private static boolean holdsPublisher(Class<?> type) {
        return ReflectionUtils.findField(type, null, ReactiveTransactionalPublisher.class) != null;
    }

    /** Making the outbox blocks, so where it is going to be needed it is made at the start, also with lazy initialization. */
    @Bean
    SmartInitializingSingleton natsR2dbcOutboxStart(ListableBeanFactory beans) {
        return () -> {
            if (hasOnlyR2dbcTransactions(beans) && !Beans.exist(beans, DataSource.class)) {
                beans.getBean(R2dbcOutbox.class);
            }
        };
    }
}
