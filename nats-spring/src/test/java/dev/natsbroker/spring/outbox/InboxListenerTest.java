package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.annotation.JetStreamHandler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerContainer;
import dev.natsbroker.spring.support.converter.CloudEventMode;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.support.converter.PayloadFormats;
import dev.natsbroker.spring.transaction.Inbox;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.handler.annotation.SendTo;

@SuppressWarnings("try")
@Tag("full")
class InboxListenerTest extends OutboxFixture {
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    @Override
    String url() {
        return url;
    }

    record Billing(JdbcTemplate jdbc, AtomicBoolean hasFailed) {
        @JetStreamListener(
                stream = "IN",
                consumer = "billing",
                subjects = "in.{customer}",
                orderBy = "customer",
                inbox = "true",
                maxAttempts = "2",
                retryDelay = "1ms",
                retryInterval = "10ms")
        @SendTo("out.invoices")
        String bill(String order) {
            jdbc.update("INSERT INTO effects VALUES (?)", order);
            if (order.equals("fails once") && !hasFailed.getAndSet(true)) {
                throw new IllegalStateException(order);
            }
            return "invoice for " + order;
        }
    }

    record Order(String article) {}

    @JetStreamListener(stream = "IN", consumer = "billing", inbox = "true")
    record Events(JdbcTemplate jdbc) {
        @JetStreamHandler(types = "placed")
        @SendTo("out.invoices")
        CloudEvent bill(Order order) {
            jdbc.update("INSERT INTO effects VALUES (?)", order.article());
            return event("billed", order.article());
        }

        @JetStreamHandler(types = "paid")
        void paid(CloudEvent event) {
            jdbc.update("INSERT INTO effects VALUES (?)", event.getId());
        }
    }

    record Batches(JdbcTemplate jdbc) {
        @JetStreamListener(
                stream = "IN",
                consumer = "billing",
                inbox = "true",
                batch = true,
                batchSize = "4",
                batchWait = "1h",
                maxAttempts = "1",
                deadLetter = "out.dead")
        void bill(List<String> orders) {
            orders.forEach(order -> jdbc.update("INSERT INTO effects VALUES (?)", order));
            if (orders.contains("poison")) {
                throw new BatchFailureException(Map.of(orders.indexOf("poison"), new IllegalStateException("poison")));
            }
        }
    }

    /** Its first five calls meet an outage after their inserts. */
    record Pausing(JdbcTemplate jdbc, AtomicInteger calls) {
        void insert(List<String> orders) throws ConnectException {
            orders.forEach(order -> jdbc.update("INSERT INTO effects VALUES (?)", order));
            if (calls.incrementAndGet() <= 5) {
                throw new ConnectException("refused");
            }
        }
    }

    record PausingSingle(Pausing work) {
        @JetStreamListener(
                stream = "IN",
                consumer = "billing",
                inbox = "true",
                maxAttempts = "1",
                maxDeliver = "1",
                pauseOn = ConnectException.class)
        void bill(String order) throws ConnectException {
            work.insert(List.of(order));
        }
    }

    record PausingBatches(Pausing work) {
        @JetStreamListener(
                stream = "IN",
                consumer = "billing",
                inbox = "true",
                batch = true,
                batchSize = "4",
                batchWait = "1h",
                maxAttempts = "1",
                maxDeliver = "1",
                pauseOn = ConnectException.class)
        void bill(List<String> orders) throws ConnectException {
            work.insert(orders);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {PausingSingle.class, PausingBatches.class})
    void shouldGiveEachCallOfAnOutageATransactionOfItsOwn(Class<?> listener) {
        List<String> orders = List.of("tea", "milk", "coffee", "sugar");
        orders.forEach(order -> publish(order, null));

        try (ListenerContext context = start(listener)) {
            await().until(() -> {
                nats.clientTime().advance(Duration.ofMillis(100));
                return effects().size() >= orders.size();
            });
            awaitAcknowledged();
        }

        assertThat(effects()).isEqualTo(orders);
    }

    @BeforeEach
    void createInput() throws Exception {
        operator.execute("CREATE TABLE effects (name VARCHAR(100))");
        addInput();
    }

    /** The stream soon forgets ids, so that only the inbox can recognize a repeat. */
    private void addInput() throws Exception {
        streams.addStream(
                stream("IN", "in.>").duplicateWindow(Duration.ofMillis(100)).build());
    }

    private ListenerContext start(Class<?> listener) {
        return ListenerContext.start(nats, Map.of(), context -> {
            context.registerBean(Inbox.class, () -> new JdbcInbox(outbox));
            context.registerBean(JdbcTemplate.class, () -> new JdbcTemplate(pool));
            context.registerBean(AtomicBoolean.class, () -> new AtomicBoolean());
            context.registerBean(Pausing.class, () -> new Pausing(new JdbcTemplate(pool), new AtomicInteger()));
            context.register(listener);
        });
    }

    /** Publishes until the stream has stored the message. */
    private void publish(String order, @Nullable String id) {
        Headers headers = id == null ? null : new Headers().put("Nats-Msg-Id", id);
        await().until(() -> !nats.client()
                .jetStream()
                .publish("in.anna", headers, order.getBytes(UTF_8))
                .isDuplicate());
    }

    private void awaitAcknowledged() {
        await().untilAsserted(() -> {
            ConsumerInfo info = streams.getConsumerInfo("IN", "billing");
            assertThat(info.getNumPending() + info.getNumAckPending()).isZero();
        });
    }

    private void run(Class<?> listener) {
        try (ListenerContext context = start(listener)) {
            awaitAcknowledged();
        }
    }

    private List<@Nullable String> effects() {
        return operator.queryForList("SELECT name FROM effects", String.class);
    }

    @Test
    void shouldCommitEffectsAndResultsOnce() throws Exception {
        // given
        publish("tea", "order-1");
        publish("fails once", null);
        publish("tea again", "order-1");
        publish("milk", "shop.order.42.1");
        publish("milk", "shop.order.42.1");
        run(Billing.class);

        // when: all is delivered again
        streams.deleteConsumer("IN", "billing");
        run(Billing.class);

        // then
        assertThat(effects()).containsExactly("tea", "fails once", "milk");
        assertThat(stored("OUT")).isEmpty();
        startRelay(NEVER);
        awaitWaiting(0);
        assertThat(stored("OUT")).containsExactly("invoice for tea", "invoice for fails once", "invoice for milk");
    }

    @Test
    void shouldGiveAResultTheSameIdWhenItsMessageIsHandledAgainOnPurpose() throws Exception {
        // given
        publish("tea", "order-1");
        run(Billing.class);

        // when
        operator.update("DELETE FROM nats_inbox");
        streams.deleteConsumer("IN", "billing");
        run(Billing.class);
        startRelay(NEVER);

        // then
        awaitWaiting(0);
        assertThat(effects()).containsExactly("tea", "tea");
        assertThat(stored("OUT")).containsExactly("invoice for tea");
    }

    private static CloudEvent event(String type, String article) {
        return CloudEventBuilder.v1()
                .withId(article + " " + type)
                .withSource(URI.create("/shop"))
                .withType(type)
                .withData("application/json", ("{\"article\":\"" + article + "\"}").getBytes(UTF_8))
                .build();
    }

    @Test
    void shouldCarryCloudEventsFromTheOutboxThroughAListenerClassOnce() throws Exception {
        // given
        PayloadConverters converters =
                PayloadFormats.converters(new DefaultListableBeanFactory(), CloudEventMode.BINARY);
        TransactionalPublisher events = TransactionalPublisher.withOutbox(outbox, converters);
        CloudEvent placed = event("placed", "tea");
        inTransaction(() -> List.of(placed, event("paid", "tea")).forEach(event -> events.publish("in.anna", event)));
        startRelay(OFTEN);
        awaitWaiting(0);
        await().until(() -> {
            events.publish("in.anna", placed);
            awaitWaiting(0);
            return stored("IN").size() > 2; // the stream has forgotten its id
        });

        // when
        run(Events.class);

        // then
        assertThat(effects()).containsExactly("tea", "tea paid");
        awaitWaiting(0);
        assertThat(messages("OUT"))
                .map(result -> converters.<CloudEvent>read(
                        new NatsMessage("out.invoices", null, result.getHeaders(), result.getData()), CloudEvent.class))
                .containsExactly(event("billed", "tea"));
    }

    @Test
    void shouldHandleTheMessagesOfAStreamThatWasMadeAgain() throws Exception {
        // given: the second id is one that a listener of release 0.3.0 repeats for such a stream
        publish("tea", null);
        publish("milk", "ORDERS.shop.1.0");
        run(Billing.class);
        streams.deleteStream("IN");
        addInput();

        // when
        publish("coffee", null);
        publish("sugar", "ORDERS.shop.1.0");
        run(Billing.class);

        // then
        assertThat(effects()).containsExactly("tea", "milk", "coffee", "sugar");
    }

    @Test
    void shouldUseUpNoAttemptsWhileTheDatabaseIsAway() {
        // given
        operator.execute("ALTER TABLE nats_inbox RENAME TO away");
        publish("tea", null);
        try (ListenerContext context = start(Billing.class)) {
            JetStreamListenerContainer container = (JetStreamListenerContainer) context.container();
            await().until(() -> container.getJetStreamState().failed() > 3);

            // when
            operator.execute("ALTER TABLE away RENAME TO nats_inbox");

            // then
            awaitAcknowledged();
            assertThat(effects()).containsExactly("tea");
        }
    }

    @Test
    void shouldCommitTheRestOfABatchWithoutRepeatsAndFailures() throws Exception {
        // given
        publish("tea", "order-1");
        publish("tea again", "order-1");
        publish("poison", null);
        publish("milk", null);

        // when
        run(Batches.class);

        // then
        assertThat(effects()).containsExactly("tea", "milk");
        await().untilAsserted(() -> assertThat(stored("OUT")).containsExactly("poison"));
        assertThat(new JdbcInbox(outbox).rows().count()).isEqualTo(2);
    }

    static class Asynchronous {
        @JetStreamListener(stream = "IN", consumer = "billing", inbox = "true")
        CompletableFuture<String> bill(String order) {
            return CompletableFuture.completedFuture(order);
        }
    }

    static class Manual {
        @JetStreamListener(stream = "IN", consumer = "billing", inbox = "true", ackMode = AckMode.MANUAL)
        void bill() {}
    }

    static class Settling {
        @JetStreamListener(stream = "IN", consumer = "billing", inbox = "true")
        void bill(Ack ack) {
            ack.ack();
        }
    }

    static class ForSubscribers {
        @JetStreamListener(stream = "IN", consumer = "billing", inbox = "true", coreResults = "news")
        @SendTo("news")
        String bill(String order) {
            return order;
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Asynchronous.class, Manual.class, Settling.class, ForSubscribers.class})
    void shouldRejectAListenerThatCouldEscapeItsTransaction(Class<?> listener) {
        assertThatThrownBy(() -> start(listener)).hasStackTraceContaining("has an inbox, and so needs");
    }

    @Test
    void shouldSayHowToGetAnInbox() {
        assertThatThrownBy(() -> ListenerContext.start(nats, Asynchronous.class))
                .hasStackTraceContaining("set nats.outbox.enabled=true");
    }
}
