package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.health.NatsOutboxHealthAutoConfiguration;
import dev.natsbroker.autoconfigure.metrics.NatsOutboxMetricsAutoConfiguration;
import dev.natsbroker.autoconfigure.metrics.ShippedQueries;
import dev.natsbroker.spring.outbox.JdbcInbox;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.transaction.Inbox;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nats.client.Connection;
import io.nats.client.impl.Headers;
import jakarta.persistence.EntityManagerFactory;
import java.nio.file.Path;
import java.util.UUID;
import javax.sql.DataSource;
import liquibase.integration.spring.SpringLiquibase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("full")
class NatsOutboxAutoConfigurationTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private final String stream = "S" + UUID.randomUUID();
    private final DataSource dataSource = new DriverManagerDataSource("jdbc:h2:mem:" + stream + ";DB_CLOSE_DELAY=-1");
    private final JdbcTemplate jdbc = new JdbcTemplate(dataSource);

    private final ApplicationContextRunner withoutDatabase = NATS.contextRunner(
                    NatsOutboxAutoConfiguration.class,
                    NatsOutboxHealthAutoConfiguration.class,
                    NatsOutboxMetricsAutoConfiguration.class)
            .withPropertyValues("nats.outbox.enabled=true", "nats.jetstream.streams." + stream + ".subjects=" + stream);

    private final ApplicationContextRunner contextRunner = with(dataSource);

    private ApplicationContextRunner with(DataSource database) {
        return withoutDatabase
                .withBean(DataSource.class, () -> database)
                .withBean(PlatformTransactionManager.class, () -> new JdbcTransactionManager(database));
    }

    private void assertPublishesWhatCommits(ApplicationContext context) throws Exception {
        TransactionalPublisher publisher = context.getBean(TransactionalPublisher.class);
        TransactionTemplate transaction = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        transaction.executeWithoutResult(status -> {
            publisher.publish(stream, "rolled back");
            status.setRollbackOnly();
        });
        transaction.executeWithoutResult(status -> publisher.publish(stream, "in a transaction"));
        publisher.publish(stream, "without one");
        context.getBean(Inbox.class).inTransaction(inbox -> {
            assertThat(inbox.record("consumer", "1")).isTrue();
            publisher.publish(stream, "in the inbox's");
        });

        await().until(() -> jdbc.queryForList("SELECT id FROM nats_outbox").isEmpty());
        assertThat(context.getBean(Connection.class)
                        .jetStreamManagement()
                        .getStreamInfo(stream)
                        .getStreamState()
                        .getMsgCount())
                .isEqualTo(3);
    }

    private static void assertFails(ApplicationContextRunner runner, String text) {
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(text));
    }

    @Test
    void shouldNeedOneProperty() {
        contextRunner.run(this::assertPublishesWhatCommits);
        contextRunner
                .withPropertyValues("nats.outbox.enabled=false")
                .run(context ->
                        assertThat(context).doesNotHaveBean(JdbcOutbox.class).doesNotHaveBean(Inbox.class));
    }

    @Test
    void shouldFailTheStartIfMessagesWouldNotBeSafe() {
        assertFails(withoutDatabase, "there is no DataSource bean");
        assertFails(
                withoutDatabase.withClassLoader(new FilteredClassLoader("org.springframework.jdbc")),
                "spring-jdbc is not on the class path");
        assertFails(contextRunner.withPropertyValues("nats.after-commit=core"), "nats.after-commit is core");
        assertFails(contextRunner.withPropertyValues("nats.outbox.initialize-schema=never"), "needs the tables");
    }

    @Test
    void shouldCreateTablesInADurableDatabaseOnlyWhenToldTo(@TempDir Path folder) {
        ApplicationContextRunner durable = with(new DriverManagerDataSource("jdbc:h2:" + folder.resolve("data")));

        assertFails(durable, "nats.outbox.initialize-schema=always");
        durable.withPropertyValues("nats.outbox.initialize-schema=always")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shouldShowAParkedRowInHealthAndMeters() {
        contextRunner.run(context -> {
            // given
            HealthIndicator health = context.getBean("natsOutboxHealthIndicator", HealthIndicator.class);
            MeterRegistry meters = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(meters);
            assertThat(health.health().getStatus()).isEqualTo(Status.UP);

            // when
            context.getBean(Inbox.class).inTransaction(inbox -> inbox.record("consumer", "1"));
            context.getBean(TransactionalPublisher.class)
                    .publish(stream, "1", new Headers().put("Nats-Expected-Stream", "OTHER"));

            // then
            await().until(() -> health.health().getStatus().equals(Status.DOWN));
            assertThat(health.health().getDetails().toString()).contains("10060", stream);
            await().until(() -> meters.get("nats.outbox.rows")
                            .tag("state", "parked")
                            .gauge()
                            .value()
                    == 1);
            await().until(() ->
                    meters.get("nats.outbox.age").tag("state", "parked").gauge().value() > 0);
            ShippedQueries.assertMetricsExist("nats_outbox_", meters);
            await().until(() -> meters.get("nats.inbox.rows").gauge().value() == 1);
        });
    }

    @Test
    void shouldBeDownWhileARowIsOverdue() {
        contextRunner.run(context -> {
            context.getBean(TransactionalPublisher.class).publish("no.stream", "1");

            jdbc.update("UPDATE nats_outbox SET created_at = DATEADD(MINUTE, -6, created_at)");

            assertThat(context.getBean("natsOutboxHealthIndicator", HealthIndicator.class)
                            .health()
                            .getStatus())
                    .isEqualTo(Status.DOWN);
        });
    }

    @Test
    void shouldPruneTheInboxIfItHasARetention() {
        contextRunner.run(context -> context.getBean(Inbox.class).inTransaction(inbox -> inbox.record("c", "1")));
        jdbc.update("UPDATE nats_inbox SET created_at = DATEADD(DAY, -8, created_at)");

        contextRunner
                .withPropertyValues("nats.outbox.inbox-retention=7d")
                .run(context -> await().until(
                                () -> context.getBean(JdbcInbox.class).rows().count() == 0));
    }

    @Test
    void shouldGetItsTablesFromFlywayBesideTheApplicationsMigrations() {
        contextRunner
                .withConfiguration(AutoConfigurations.of(FlywayAutoConfiguration.class))
                .withPropertyValues(
                        "nats.outbox.initialize-schema=never",
                        "spring.flyway.locations=classpath:outbox/migration,classpath:dev/natsbroker/spring/outbox/{vendor}")
                .run(this::assertPublishesWhatCommits);

        assertThat(jdbc.queryForList("SELECT * FROM orders")).isEmpty();
    }

    @Test
    void shouldCreateItsTablesAfterFlywayHasRun() {
        contextRunner
                .withConfiguration(AutoConfigurations.of(FlywayAutoConfiguration.class))
                .withPropertyValues("spring.flyway.locations=classpath:outbox/migration")
                .run(this::assertPublishesWhatCommits);
    }

    @Test
    void shouldGetItsTablesFromLiquibase() throws Exception {
        // given
        SpringLiquibase liquibase = new SpringLiquibase();
        liquibase.setDataSource(dataSource);
        liquibase.setChangeLog("classpath:outbox/changelog.yaml");
        liquibase.setAnalyticsEnabled(false);

        // when
        liquibase.afterPropertiesSet();

        // then
        contextRunner.withPropertyValues("nats.outbox.initialize-schema=never").run(this::assertPublishesWhatCommits);
    }

    @Test
    void shouldJoinJpaTransactions() {
        withoutDatabase
                .withBean(DataSource.class, () -> dataSource)
                .withUserConfiguration(JpaConfiguration.class)
                .run(this::assertPublishesWhatCommits);
    }

    @Configuration(proxyBeanMethods = false)
    static class JpaConfiguration {
        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setPackagesToScan("no.entities");
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }
}
