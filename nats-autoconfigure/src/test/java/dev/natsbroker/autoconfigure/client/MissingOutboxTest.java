package dev.natsbroker.autoconfigure.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class MissingOutboxTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private static final String WARNING = "keeps messages in memory";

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
        assertFails(withTables(publishing), "the database has the outbox's tables");
        assertFails(publishing.withPropertyValues("nats.outbox.lease=5s"), "other properties below nats.outbox");
        assertFails(publishing.withPropertyValues("nats.outbox.enabled=true"), "there is no outbox");
    }

    @Test
    void shouldFailAPublisherThatIsMadeAfterTheStart() {
        withTables(NATS.contextRunner())
                .run(context -> assertThatThrownBy(() -> context.getBean(TransactionalPublisher.class))
                        .hasStackTraceContaining("the database has the outbox's tables"));
    }

    @Test
    void shouldWarnOnceWithoutTables(CapturedOutput log) {
        assertStarts(publishing.withBean(DataSource.class, () -> database));

        assertThat(log.getAll()).containsOnlyOnce(WARNING);
    }

    @Test
    void shouldStartWhileTheDatabaseIsUnreachable(CapturedOutput log) {
        assertStarts(publishing.withBean(DataSource.class, () -> new DriverManagerDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                throw new SQLException("Connection refused");
            }
        }));

        assertThat(log.getAll()).containsOnlyOnce(WARNING);
    }

    @Test
    void shouldBeSilentIfNothingIsInDoubt(CapturedOutput log) {
        assertStarts(withTables(publishing).withPropertyValues("nats.outbox.enabled=false", "nats.outbox.lease=5s"));
        assertStarts(withTables(NATS.contextRunner()));
        assertStarts(publishing);

        assertThat(log.getAll()).doesNotContain(WARNING);
    }
}
