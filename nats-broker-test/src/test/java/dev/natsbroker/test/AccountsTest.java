package dev.natsbroker.test;

import static dev.natsbroker.test.SlowMachine.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.broker.NatsBroker;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Several accounts of a configuration in one test. */
@EmbeddedNats(config = AccountsTest.SHOP_AND_AUDIT)
@SuppressWarnings("try") // close() of a jnats connection may throw InterruptedException
@Tag("full")
class AccountsTest {
    static final String SHOP_AND_AUDIT = """
            accounts {
              SHOP {
                users: [ { user: shop, password: secret } ]
                exports: [ { stream: "orders.>" } ]
              }
              AUDIT {
                users: [ { user: audit, password: secret } ]
                imports: [ { stream: { account: SHOP, subject: "orders.>" } } ]
              }
            }
            """;

    private static Connection connect(NatsBroker broker, String user) throws Exception {
        return Nats.connect(Options.builder()
                .server(broker.clientUri().toString())
                .userInfo(user, "secret")
                .connectionTimeout(LIMIT)
                .maxReconnects(0)
                .build());
    }

    @Test
    void shouldLetEachUserIntoItsAccount(NatsBroker broker, NatsAssertions nats) throws Exception {
        try (Connection shop = connect(broker, "shop");
                Connection audit = connect(broker, "audit")) {
            // given
            Subscription orders = audit.subscribe("orders.>");
            audit.flush(LIMIT);

            // when
            shop.publish("orders.new", new byte[] {42});
            audit.publish("reports.new", new byte[0]);

            // then
            assertThat(orders.nextMessage(LIMIT).getData()).containsExactly(42);
            nats.published("orders.>").awaitCount(1, LIMIT);
            nats.inAccount("AUDIT").published("reports.>").awaitCount(1, LIMIT);
            nats.published("reports.>").isEmpty();
        }
    }

    @Test
    void shouldBreakOneAccountOnly(NatsBroker broker, NatsFaults faults) throws Exception {
        try (Connection shop = connect(broker, "shop");
                Connection audit = connect(broker, "audit")) {
            assertThat(faults.inAccount("AUDIT").disconnectAll()).isEqualTo(1);

            shop.flush(LIMIT);
            assertThat(audit.getServerInfo()).isNotNull();
        }
    }

    @Test
    void shouldNameTheAccountsThatThereAre(NatsAssertions nats) {
        assertThatThrownBy(() -> nats.inAccount("audit"))
                .hasMessageContaining("no account \"audit\"")
                .hasMessageContaining("AUDIT")
                .hasMessageContaining("SHOP");
    }

    @Nested
    @SpringJUnitConfig
    @ImportAutoConfiguration(NatsAutoConfiguration.class)
    @TestPropertySource(
            properties = {
                "nats.servers=nats://production.example.com",
                "nats.username=audit",
                "nats.password=secret",
                "nats.connections.shop.username=shop",
                "nats.connections.shop.password=secret"
            })
    @EmbeddedNats(config = SHOP_AND_AUDIT, ownLogins = true)
    class InAnApplicationWithTwoLogins {
        @Test
        void shouldLogInAsThePropertiesSay(
                @Autowired @Qualifier("natsConnection") Connection audit,
                @Autowired @Qualifier("shopNatsConnection") Connection shop,
                NatsAssertions nats)
                throws Exception {
            assertThat(accountOf(audit)).isEqualTo("AUDIT");
            assertThat(accountOf(shop)).isEqualTo("SHOP");

            audit.publish("reports.new", new byte[0]);
            nats.published("reports.>").awaitCount(1, LIMIT);
        }
    }

    private static String accountOf(Connection connection) throws Exception {
        byte[] info =
                connection.request("$SYS.REQ.USER.INFO", new byte[0], LIMIT).getData();
        return new String(info, StandardCharsets.UTF_8).replaceAll(".*\"account\":\"([^\"]*)\".*", "$1");
    }
}
