package dev.natsbroker.samples.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** The orders are those that the shop places at its start. */
@Tag("full")
class ServicesTest {
    /** Catches a hang, and leaves a busy machine all the time that it needs. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void shouldWriteOneInvoiceForEachCommittedOrder() {
        try (Services services = Services.start("--nats.broker.port=0", "--nats.connect-timeout=60s")) {
            await().atMost(LIMIT)
                    .until(() -> numbers(services.shop(), "SELECT id FROM orders WHERE invoice IS NULL")
                            .isEmpty());

            assertThat(numbers(services.shop(), "SELECT id FROM orders")).containsExactlyInAnyOrder(1, 3);
            assertThat(numbers(services.billing(), "SELECT order_id FROM invoices"))
                    .containsExactlyInAnyOrder(1, 3);
        }
    }

    private static List<Integer> numbers(ApplicationContext service, String query) {
        return service.getBean(JdbcTemplate.class).queryForList(query, Integer.class);
    }
}
