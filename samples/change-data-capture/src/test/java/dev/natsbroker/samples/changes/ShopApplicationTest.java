package dev.natsbroker.samples.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import java.math.BigDecimal;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

@Tag("full")
@Tag("capture")
class ShopApplicationTest {
    /** Catches a hang, and leaves a busy machine all the time that it needs. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void shouldKeepTheBucketInStepWithTheTable() {
        assumeTrue(TemporaryPostgres.installed().isPresent(), "PostgreSQL is not installed");
        try (ConfigurableApplicationContext shop =
                ShopApplication.start("--nats.broker.port=0", "--nats.connect-timeout=60s")) {
            KeyValueBucket<Product> bucket =
                    shop.getBean(KeyValueOperations.class).bucket("products", Product.class);

            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(bucket.keys())
                            .map(bucket::get)
                            .containsExactlyInAnyOrder(
                                    new Product(1, "tea", new BigDecimal("4.20")),
                                    new Product(3, "cookies", new BigDecimal("1.80"))));

            shop.getBean(JdbcTemplate.class)
                    .execute(
                            "TRUNCATE products; INSERT INTO products VALUES (4, 'milk', 1); UPDATE products SET id = 5");

            await().atMost(LIMIT).untilAsserted(() -> assertThat(bucket.keys()).containsExactly("5"));
        }
    }
}
