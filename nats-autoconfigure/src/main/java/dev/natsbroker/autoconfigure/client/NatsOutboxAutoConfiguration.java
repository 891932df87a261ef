package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.autoconfigure.client.NatsProperties.AfterCommitTarget;
import dev.natsbroker.autoconfigure.client.OutboxProperties.InitializeSchema;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.observation.SendObservationConvention;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.outbox.InboxPruner;
import dev.natsbroker.spring.outbox.JdbcInbox;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.outbox.OutboxDatabase;
import dev.natsbroker.spring.outbox.OutboxRelay;
import dev.natsbroker.spring.outbox.OutboxTenants;
import dev.natsbroker.spring.outbox.RelaySettings;
import dev.natsbroker.spring.outbox.TableNames;
import dev.natsbroker.spring.outbox.TraceScope;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.transaction.Inbox;
import io.micrometer.observation.ObservationRegistry;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * Auto-configuration for the outbox and the inbox. If something is missing the start fails, since messages would not be safe.
 *
 * @since 0.4.0
 */
@AutoConfiguration(after = NatsAutoConfiguration.class)
@ConditionalOnClass(NatsConnectionFactory.class)
@ConditionalOnBean(NatsProperties.class)
@ConditionalOnBooleanProperty(name = "nats.enabled", matchIfMissing = true)
@ConditionalOnBooleanProperty("nats.outbox.enabled")
@Import(NatsR2dbcOutboxConfiguration.class)
public final class NatsOutboxAutoConfiguration {

    static InvalidNatsPropertiesException unusable(String reason) {
        return new InvalidNatsPropertiesException("outbox.enabled", "true", reason, null);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass("org.springframework.jdbc.core.JdbcTemplate")
    static class WithoutJdbcConfiguration {

        @Bean
        static BeanFactoryPostProcessor natsOutboxRequiresJdbc() {
            return beanFactory -> {
                throw unusable("spring-jdbc is not on the class path; add spring-boot-starter-jdbc");
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(JdbcTemplate.class)
    @Import({OutboxMigrations.WithFlyway.class, OutboxMigrations.WithLiquibase.class})
    static class JdbcConfiguration {

        @Bean
        @ConditionalOnMissingBean
        TableNames natsOutboxTableNames(NatsProperties properties, Environment environment) {
            return OutboxTableNames.of(properties.getOutbox(), environment);
        }

        @Bean
        @ConditionalOnMissingBean
        OutboxDatabase natsOutboxDatabase(
                ObjectProvider<DataSource> dataSources,
                ObjectProvider<PlatformTransactionManager> managers,
                ObjectProvider<RelayAccess> besideR2dbc,
                TableNames names) {
            RelayAccess relay = besideR2dbc.getIfAvailable();
            if (relay != null) {
                return new OutboxDatabase(relay.dataSource(), relay.transactionManager(), names);
            }
            return new OutboxDatabase(
                    only(dataSources, "DataSource"), only(managers, "PlatformTransactionManager"), names);
        }

        private static <T> T only(ObjectProvider<T> beans, String type) {
            T bean = beans.getIfUnique();
            if (bean == null) {
                throw unusable("there is no " + type + " bean, or several and none is primary; add"
                        + " spring-boot-starter-jdbc and a driver, or declare an OutboxDatabase bean");
            }
            return bean;
        }

        /** After the application's migrations: they may bring the tables, and Flyway refuses a new schema that has some. */
        @Bean
        @DependsOnDatabaseInitialization
        JdbcOutbox natsOutbox(
                OutboxDatabase database,
                ObjectProvider<OutboxTenants> tenants,
                NatsProperties properties,
                NatsConnectionFactory connections,
                ObjectProvider<ObservationRegistry> registry,
                ObjectProvider<SendObservationConvention> convention,
                ObjectProvider<SendInterceptor> interceptors) {
            if (properties.getAfterCommit() == AfterCommitTarget.CORE) {
                throw unusable("nats.after-commit is core, and a row can only be deleted when a stream has"
                        + " acknowledged it; remove one of the two");
            }
            tenants.ifAvailable(database::setTenants);
            InitializeSchema mode = properties.getOutbox().getInitializeSchema();
            if (mode == InitializeSchema.ALWAYS || (mode == InitializeSchema.EMBEDDED && database.isInMemory())) {
                database.createTables();
            }
            database.requireTables();
            JdbcOutbox outbox = new JdbcOutbox(
                    database,
                    connections,
                    new SendObservations(
                            registry.getIfUnique(() -> ObservationRegistry.NOOP),
                            convention.getIfUnique(),
                            connections.getName()));
            outbox.useSendInterceptors(SendInterceptors.ofBeans(interceptors));
            return outbox;
        }

        /** Last, because a manager may depend on beans that publish. */
        @Bean
        SmartInitializingSingleton natsOutboxTransactionManagers(
                OutboxDatabase database, ObjectProvider<PlatformTransactionManager> managers) {
            return () -> managers.stream(ObjectProvider.UNFILTERED).forEach(database::follow);
        }

        @Bean
        OutboxRelay natsOutboxRelay(JdbcOutbox outbox, NatsProperties properties, ObjectProvider<TraceScope> traces) {
            return new OutboxRelay(
                    outbox,
                    new RelaySettings(
                            properties.getOutbox().getPollInterval(),
                            properties.getOutbox().getLease(),
                            properties.getJetstream().getPublishTimeout()),
                    traces.getIfUnique(() -> TraceScope.NONE));
        }

        /** Null if the application's effects are in R2DBC, which the inbox's transaction would not cover. */
        @Bean
        @ConditionalOnMissingBean(Inbox.class)
        @Nullable
        JdbcInbox natsInbox(JdbcOutbox outbox, ObjectProvider<RelayAccess> besideR2dbc) {
            return besideR2dbc.getIfAvailable() == null ? new JdbcInbox(outbox) : null;
        }

        @Bean
        @ConditionalOnProperty("nats.outbox.inbox-retention")
        InboxPruner natsInboxPruner(JdbcInbox inbox, NatsProperties properties) {
            return new InboxPruner(
                    inbox,
                    Objects.requireNonNull(
                            properties.getOutbox().getInboxRetention(),
                            "nats.outbox.inbox-retention is empty; give a duration, or leave it out"));
        }
    }
}
