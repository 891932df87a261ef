package dev.natsbroker.autoconfigure.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

@Tag("full")
class MissingOutboxTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private final DataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final ApplicationContextRunner publishing = NATS.contextRunner().withBean(Checkout.class);

    record Checkout(TransactionalPublisher events) {}

    private ApplicationContextRunner withTables(ApplicationContextRunner runner) {
        return runner.withBean(DataSource.class, () -> database)
                .withConfiguration(AutoConfigurations.of(FlywayAutoConfiguration.class))
                .withPropertyValues("spring.flyway.locations=classpath:dev/natsbroker/spring/outbox/h2");
    }

    private static void assertFails(ApplicationContextRunner runner, String text) {
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(text));
    }

    private static void assertStarts(ApplicationContextRunner runner) {
        runner.run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shouldFailIfAnOutboxWasMeant() {
        assertFails(withTables(publishing), "the application has a database");
        assertFails(publishing.withPropertyValues("nats.outbox.lease=5s"), "other properties below nats.outbox");
        assertFails(publishing.withPropertyValues("nats.outbox.enabled=true"), "there is no outbox");
    }

    @Test
    void shouldFailAPublisherThatIsMadeAfterTheStart() {
        withTables(NATS.contextRunner())
                .run(context -> assertThatThrownBy(() -> context.getBean(TransactionalPublisher.class))
                        .hasStackTraceContaining("the application has a database"));
    }

    @Test
    void shouldFailWithADatabaseWithoutTables() {
        assertFails(publishing.withBean(DataSource.class, () -> database), "set nats.outbox.enabled=true, or to false");
    }

    @Test
    void shouldFailWithTransactionsOfAnotherKindOfDatabase() {
        assertFails(
                publishing.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database)),
                "set nats.outbox.enabled=true, or to false");
    }

    @Test
    void shouldStartIfNothingIsInDoubt() {
        assertStarts(withTables(publishing).withPropertyValues("nats.outbox.enabled=false", "nats.outbox.lease=5s"));
        assertStarts(withTables(NATS.contextRunner()));
        assertStarts(publishing);
    }
}
