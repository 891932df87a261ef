package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.outbox.table.Columns;
import dev.natsbroker.spring.transaction.Inbox;
import io.nats.client.JetStreamManagement;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two JetStreams have a stream IN with a consumer billing, and use the same message ids. */
@SuppressWarnings("try")
@Tag("full")
class InboxOriginTest extends OutboxFixture {
    @RegisterExtension
    static final BrokerFixture other = new BrokerFixture();

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final List<String> billed = new CopyOnWriteArrayList<>();

    record Billing(List<String> billed) {
        @JetStreamListener(stream = "IN", consumer = "billing", inbox = "true", connection = "${connection}")
        void bill(String order) {
            billed.add(order);
        }
    }

    @Override
    String url() {
        return url;
    }

    @BeforeEach
    void createInputs() throws Exception {
        createInput(nats);
        createInput(other);
    }

    private static void createInput(BrokerFixture server) throws Exception {
        JetStreamManagement management = server.client().jetStreamManagement();
        if (management.getStreamNames().contains("IN")) {
            management.deleteStream("IN");
        }
        management.addStream(
                stream("IN", "in").duplicateWindow(Duration.ofMillis(100)).build());
    }

    /** Stores an order with the id 1001, and passes the whole stream to a listener. */
    private void deliver(BrokerFixture server, String connection, String order) throws Exception {
        Headers id = new Headers().put("Nats-Msg-Id", "1001");
        await().until(() -> !server.client()
                .jetStream()
                .publish("in", id, order.getBytes(UTF_8))
                .isDuplicate());
        JetStreamManagement management = server.client().jetStreamManagement();
        try (ListenerContext context = ListenerContext.start(server, Map.of("connection", connection), beans -> {
            beans.removeBeanDefinition("connectionFactory");
            beans.registerBean(NatsConnectionFactory.class, () -> server.connectionFactory(connection));
            beans.registerBean(Inbox.class, () -> new JdbcInbox(outbox));
            beans.registerBean(Billing.class, () -> new Billing(billed));
        })) {
            await().until(
                            () -> management.getConsumerInfo("IN", "billing"),
                            info -> info.getNumPending() + info.getNumAckPending() == 0);
        }
        management.deleteConsumer("IN", "billing");
    }

    @Test
    void shouldHandleTheOrderOfEachOnce() throws Exception {
        deliver(nats, "default", "eu");
        deliver(other, "default", "us");
        deliver(nats, "default", "eu again");
        deliver(other, "default", "us again");

        assertThat(billed).containsExactly("eu", "us");
    }

    @Test
    void shouldRecognizeAnOrderThroughARenamedConnectionOrInARecreatedStream() throws Exception {
        deliver(nats, "default", "eu");
        deliver(nats, "europe", "renamed");
        createInput(nats);
        deliver(nats, "default", "recreated");

        assertThat(billed).containsExactly("eu");
    }

    @Test
    void shouldWriteTheRowThatEarlierReleasesLookFor() throws Exception {
        deliver(nats, "default", "eu");

        assertThat(operator.queryForObject("SELECT id FROM nats_inbox", byte[].class))
                .isEqualTo(Columns.digest("10:IN.billingid:1001"));
    }

    @Test
    void shouldRememberTheSecondOrderWhenTheFirstIsOld() throws Exception {
        deliver(nats, "default", "eu");
        operator.update("UPDATE nats_inbox SET created_at = DATEADD(DAY, -2, created_at)");
        deliver(other, "default", "us");

        JdbcInbox.prune(database.tables(), Duration.ofDays(1));
        deliver(other, "default", "us again");

        assertThat(billed).containsExactly("eu", "us");
    }
}
