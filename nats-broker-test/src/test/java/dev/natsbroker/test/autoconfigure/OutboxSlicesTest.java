package dev.natsbroker.test.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.jdbc.test.autoconfigure.JdbcTest;
import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.boot.test.context.TestComponent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.transaction.TestTransaction;

@Tag("full")
class OutboxSlicesTest {
    private static final String OUTBOX = "nats.outbox.enabled=true";
    private static final String ORDERS = "nats.jetstream.streams.ORDERS.subjects=orders.>";
    private static final String INVOICES = "nats.jetstream.streams.INVOICES.subjects=invoices.>";

    @TestComponent
    record Billing(TransactionalPublisher events) {
        @JetStreamListener(stream = "INVOICES", consumer = "billing", subjects = "invoices.due", inbox = "true")
        void on(String order) {
            events.publish("invoices.sent", order);
        }
    }

    @Nested
    @NatsTest(
            useDefaultFilters = false,
            properties = {OUTBOX, INVOICES})
    @Import(Billing.class)
    class OfNats {
        @Autowired
        TransactionalPublisher events;

        @Autowired
        NatsAssertions nats;

        @BeforeEach
        void forget() {
            nats.forgetPublished();
        }

        @Test
        void shouldBeIdleOnlyAfterOutboxAndInbox(@Autowired JdbcTemplate jdbc) {
            events.publish("invoices.due", "42");

            nats.awaitIdle();

            assertThat(jdbc.queryForList("SELECT id FROM nats_outbox")).isEmpty();
            assertThat(jdbc.queryForList("SELECT id FROM nats_inbox")).hasSize(1);
            nats.published("invoices.sent").payloads().containsExactly("42");
        }

        @Test
        void shouldNameRowsThatWait(@Autowired JdbcTemplate jdbc) {
            events.publish("no.stream", "42");
            try {
                assertThatThrownBy(() -> nats.awaitIdle(Duration.ZERO))
                        .hasMessageContaining("1 committed rows wait in the outbox");
            } finally {
                jdbc.update("DELETE FROM nats_outbox");
            }
        }
    }

    @Nested
    @JdbcTest(properties = {OUTBOX, ORDERS})
    @AutoConfigureNats
    @EmbeddedNats
    class OfJdbc {
        @Test
        void shouldPublishWhenTheTestCommits(@Autowired TransactionalPublisher events, NatsAssertions nats) {
            events.publish("orders.placed", "42");
            assertThatThrownBy(() -> nats.published("orders.placed").hasCount(1))
                    .hasMessageContaining("The test's transaction is open");

            TestTransaction.flagForCommit();
            TestTransaction.end();

            nats.published("orders.placed").hasCount(1);
        }
    }

    @NatsTest(
            useDefaultFilters = false,
            properties = {
                OUTBOX,
                "spring.test.database.replace=none",
                "spring.datasource.url=jdbc:h2:mem:none;IFEXISTS=TRUE"
            })
    static class WithoutDatabase {}

    @NatsTest(useDefaultFilters = false, properties = "nats.outbox.enabled=false")
    static class WithoutOutbox {}

    @JsonTest(properties = OUTBOX)
    @AutoConfigureNats
    @EmbeddedNats
    static class OfJson {}

    @NatsTest(
            useDefaultFilters = false,
            properties = {
                OUTBOX,
                "spring.test.database.replace=none",
                "spring.datasource.hikari.maximum-pool-size=1",
                "nats.outbox.initialize-schema=always"
            })
    static class OnFile {
        static String url = "";

        @DynamicPropertySource
        static void database(DynamicPropertyRegistry properties) {
            properties.add("spring.datasource.url", () -> url);
        }
    }

    private static TestContext contextOf(Class<?> test) {
        return new TestContextManager(test).getTestContext();
    }

    @Test
    void shouldStartWithoutADatabaseUnlessItPublishes() {
        ApplicationContext context = contextOf(OfJson.class).getApplicationContext();

        assertThatThrownBy(() -> context.getBean(TransactionalPublisher.class))
                .hasStackTraceContaining("set nats.outbox.enabled=false");
    }

    @Test
    void shouldRefuseRowsThatNoTestHasLeft(@TempDir Path directory) throws Exception {
        OnFile.url = "jdbc:h2:" + directory.resolve("own");
        TestContext test = contextOf(OnFile.class);
        for (int run = 0; run < 2; run++) {
            test.getApplicationContext().getBean(TransactionalPublisher.class).publish("no.stream", "42");
            test.markApplicationContextDirty(null);
        }
        Files.copy(directory.resolve("own.mv.db"), directory.resolve("real.mv.db"));
        OnFile.url = "jdbc:h2:" + directory.resolve("real");

        assertThatThrownBy(() -> contextOf(OnOtherFile.class).getApplicationContext())
                .hasStackTraceContaining("has 2 rows that no test of this run has left");
    }

    /** Has its own key in the cache, since Spring does not load a context again that has failed. */
    @TestPropertySource(properties = "other=true")
    static class OnOtherFile extends OnFile {}

    @Test
    void shouldAssertWithoutAConnection(@TempDir Path directory) throws Exception {
        OnFile.url = "jdbc:h2:" + directory.resolve("own");
        TestContext test = contextOf(OnFile.class);
        ApplicationContext context = test.getApplicationContext();
        try (Connection only = context.getBean(DataSource.class).getConnection()) {
            assertThat(only.isClosed()).isFalse();
            context.getBean(NatsAssertions.class).published("orders.>").isEmpty();
        } finally {
            test.markApplicationContextDirty(null);
        }
    }

    @Test
    void shouldSayWhyItNeedsADatabase() {
        assertThatThrownBy(() -> new TestContextManager(WithoutDatabase.class)
                        .getTestContext()
                        .getApplicationContext())
                .hasStackTraceContaining("@NatsTest(properties = \"nats.outbox.enabled=false\")");
    }

    @Test
    void shouldHaveNoDatabaseWithoutAnOutbox() {
        assertThat(new TestContextManager(WithoutOutbox.class)
                        .getTestContext()
                        .getApplicationContext()
                        .getBeanNamesForType(DataSource.class))
                .isEmpty();
    }
}
