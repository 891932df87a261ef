package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.handler.annotation.SendTo;

/** What listeners derive from a message is stored once, whatever history its stream has. */
@NatsApplicationTest
@Tag("full")
class ResultsTest {
    private static final String ORDERS = "RESULT_ORDERS";
    private static final String INVOICES = "RESULT_INVOICES";

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Billing.class)
    static class Application {}

    static class Billing {
        final List<String> shown = new CopyOnWriteArrayList<>();

        @JetStreamListener(
                id = "billing",
                stream = ORDERS,
                consumer = "billing",
                subjects = "result.orders.new",
                autoStartup = "false",
                maxAttempts = "1",
                deadLetter = "result.invoices.dead.{subject}")
        @SendTo("result.invoices.new")
        String bill(String order) {
            if (order.equals("poison")) {
                throw new IllegalArgumentException(order);
            }
            return "invoice for " + order;
        }

        @JetStreamListener(
                id = "news",
                stream = ORDERS,
                consumer = "news",
                subjects = "result.orders.told",
                coreResults = "result.news.*",
                autoStartup = "false")
        @SendTo({"result.news.raw", "result.invoices.told"})
        String tell(String order) {
            return order;
        }

        @Subscribe({"result.news.raw", "result.invoices.told"})
        @SendTo("result.news.screen")
        String format(String news) {
            return news + "!";
        }

        @Subscribe("result.news.screen")
        void show(String news) {
            shown.add(news);
        }
    }

    private final Connection connection;
    private final JetStreamManagement streams;
    private final JetStreamOperations jetStream;
    private final NatsListenerEndpointRegistry listeners;

    @Autowired
    ResultsTest(Connection connection, JetStreamOperations jetStream, NatsListenerEndpointRegistry listeners)
            throws Exception {
        this.connection = connection;
        this.streams = connection.jetStreamManagement();
        this.jetStream = jetStream;
        this.listeners = listeners;
    }

    @BeforeEach
    void createStreams() throws Exception {
        streams.addStream(StreamConfiguration.builder()
                .name(INVOICES)
                .subjects("result.invoices.>")
                .duplicateWindow(Duration.ofHours(1))
                .build());
        createOrders();
    }

    private void createOrders() throws Exception {
        streams.addStream(StreamConfiguration.builder()
                .name(ORDERS)
                .subjects("result.orders.>")
                .build());
    }

    /** As an operator or an earlier release creates it. */
    private void createConsumer() throws Exception {
        streams.createConsumer(
                ORDERS,
                ConsumerConfiguration.builder()
                        .durable("billing")
                        .filterSubject("result.orders.new")
                        .ackPolicy(AckPolicy.Explicit)
                        .ackWait(Duration.ofHours(1))
                        .build());
    }

    @AfterEach
    void deleteStreams() throws Exception {
        streams.deleteStream(ORDERS);
        streams.deleteStream(INVOICES);
    }

    private void runUntilDone(String listener) {
        NatsListenerContainer container = Objects.requireNonNull(listeners.getContainer(listener));
        container.start();
        await().untilAsserted(() -> {
            ConsumerInfo info = streams.getConsumerInfo(ORDERS, listener);
            assertThat(info.getNumPending() + info.getNumAckPending()).isZero();
        });
        container.stop();
    }

    private void bill(boolean hasOwnConsumer, String... orders) throws Exception {
        if (!hasOwnConsumer) {
            createConsumer();
        }
        List.of(orders).forEach(order -> jetStream.publish("result.orders.new", order));
        runUntilDone("billing");
    }

    private long invoicesEver() throws Exception {
        return streams.getStreamInfo(INVOICES).getStreamState().getLastSequence();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "false, true"})
    void shouldStoreResultsAndDeadLettersOfAStreamThatWasMadeAgain(boolean hasOwnConsumer, boolean areConsumed)
            throws Exception {
        // given
        bill(hasOwnConsumer, "tea", "poison");
        if (areConsumed) {
            streams.purgeStream(INVOICES);
        }
        streams.deleteStream(ORDERS);
        createOrders();

        // when
        bill(hasOwnConsumer, "coffee", "poison");

        // then
        assertThat(invoicesEver()).isEqualTo(4);
    }

    @Test
    void shouldNotRepeatResultsForAConsumerThatWasMadeAgain() throws Exception {
        // given
        bill(true, "tea");
        streams.deleteConsumer(ORDERS, "billing");

        // when
        bill(true);

        // then
        assertThat(invoicesEver()).isEqualTo(1);
    }

    @Test
    void shouldNotRepeatAResultThatAnEarlierReleaseHasPublished() throws Exception {
        // given
        createConsumer();
        jetStream.publish("result.orders.new", "tea");
        Message inFlight = Objects.requireNonNull(
                connection.getConsumerContext(ORDERS, "billing").next(Wait.LIMIT));
        jetStream
                .to("result.invoices.new")
                .payload("invoice for tea")
                .header("Nats-Msg-Id", ORDERS + ".billing.1.0")
                .publish();
        inFlight.nak();

        // when
        runUntilDone("billing");

        // then
        assertThat(invoicesEver()).isEqualTo(1);
    }

    @Test
    void shouldStoreAResultWhoseIdAnEquallyNamedStreamOfAnotherDomainHasUsed() throws Exception {
        jetStream
                .to("result.invoices.new")
                .payload("invoice for coffee")
                .header("Nats-Msg-Id", ORDERS + ".billing.1.0")
                .header("Nats-Result-Source-Time", "1767225600000000000")
                .publish();

        bill(false, "tea");

        assertThat(invoicesEver()).isEqualTo(2);
    }

    @Test
    void shouldGiveResultsTheIdThatAnEarlierReleaseWouldRepeat() throws Exception {
        bill(false, "tea");

        assertThat(streams.getMessage(INVOICES, 1).getHeaders())
                .extracting(headers -> headers.getFirst("Nats-Msg-Id"))
                .isEqualTo(ORDERS + ".billing.1.0");
    }

    @Test
    void shouldLetASubscriberSendAResultOn(@Autowired Billing billing) {
        // when
        jetStream.publish("result.orders.told", "tea");
        runUntilDone("news");

        // then
        await().untilAsserted(() -> assertThat(billing.shown).containsExactly("tea!", "tea!"));
    }
}
