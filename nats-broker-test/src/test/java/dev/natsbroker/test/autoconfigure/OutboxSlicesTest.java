package dev.natsbroker.test.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.jdbc.test.autoconfigure.JdbcTest;
import org.springframework.boot.test.context.TestComponent;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.TestContextManager;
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
