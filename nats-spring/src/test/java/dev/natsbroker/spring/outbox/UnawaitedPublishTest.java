package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.transaction.annotation.Transactional;

/** Listeners that call {@code publishAsync} and return. The stream OUT rejects the invoice of the order "bad". */
@Tag("full")
@SuppressWarnings({"try", "FutureReturnValueIgnored"})
class UnawaitedPublishTest extends ListenerFixture {
    /** Until it completes, no publish gets its outcome. */
    private final CompletableFuture<Boolean> answers = new CompletableFuture<>();

    private Duration shutdownTimeout = LIMIT;

    @BeforeEach
    void limitInvoices() throws Exception {
        streams.updateStream(stream("OUT", "out.>").maximumMessageSize(1_000).build());
    }

    @AfterEach
    void answer() {
        answers.complete(true);
    }

    @Override
    ListenerContext start(Class<?>... beans) {
        Executor held = task -> answers.thenRunAsync(task, each -> new Thread(each).start());
        return start(context -> {
            context.registerBean(
                    JetStreamOperations.class,
                    () -> new JetStreamTemplate(
                            connections, new PayloadConverters(), LIMIT, SendObservations.NONE, held));
            context.registerBean(NatsListenerContainerFactory.class, () -> {
                NatsListenerContainerFactory factory = ListenerContext.containerFactory(context);
                factory.setShutdownTimeout(shutdownTimeout);
                return factory;
            });
            context.register(Transactions.class);
            context.register(beans);
        });
    }

    private ConsumerInfo consumer() throws Exception {
        return streams.getConsumerInfo("IN", "c");
    }

    @SuppressWarnings("NullAway.Init")
    abstract static class Invoices extends Writer {
        @Autowired
        JetStreamOperations jetStream;

        CompletableFuture<PublishAck> send(String order) {
            CompletableFuture<PublishAck> sent = order.equals("none")
                    ? CompletableFuture.failedFuture(new IllegalStateException("publishes nothing"))
                    : jetStream.publishAsync("out.invoices", order.equals("bad") ? "x".repeat(2_000) : order);
            calls.arguments().add(order);
            return sent;
        }
    }

    static class Ignores extends Invoices {
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String order) {
            send(order);
        }
    }

    static class Confirms extends Invoices {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                ackMode = AckMode.CONFIRMED)
        void on(String order) {
            send(order);
        }
    }

    static class AcknowledgesTogether extends Invoices {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                ackMode = AckMode.BATCH)
        void on(String order) {
            send(order);
        }
    }

    static class TakesBatches extends Invoices {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "2")
        void on(List<String> orders) {
            orders.forEach(this::send);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Ignores.class, Confirms.class, AcknowledgesTogether.class})
    void shouldGoOnAndSettleEachMessageWhenItsPublishHasEnded(Class<?> listener) throws Exception {
        publish("good", "bad", "none");

        try (ListenerContext context = start(listener)) {
            await().until(() -> calls().size() == 3 && consumer().getNumAckPending() < 3);
            assertThat(consumer().getNumAckPending()).isEqualTo(2);
            answer();
            awaitSettled();
        }

        assertThat(stored("OUT")).containsExactly("good");
        assertThat(stored("DEAD")).containsExactly("bad");
    }

    @Test
    void shouldFailTheBatchOfAFailedPublish() throws Exception {
        publish("a", "bad", "b", "c");

        try (ListenerContext context = start(TakesBatches.class)) {
            await().until(() -> calls().size() == 4);
            answer();
            awaitSettled();
        }

        assertThat(stored("DEAD")).containsExactly("a", "bad");
    }

    static class AcknowledgesItself extends Invoices {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                ackMode = AckMode.MANUAL)
        void on(String order, Ack ack) {
            send(order);
            ack.ack();
        }
    }

    @Test
    void shouldLeaveAFailureToTheApplicationThatAcknowledgesItself() throws Exception {
        answer();
        publish("bad");

        run(AcknowledgesItself.class);

        assertThat(stored("DEAD")).isEmpty();
    }

    static class KeepsTheOrder extends Invoices {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                subjects = "in.{name}",
                orderBy = "name",
                deadLetter = "dead.c",
                maxAttempts = "2")
        void on(String order) {
            jetStream.publishAsync(
                    "out.invoices", "key", write(order) && order.equals("a") ? "x".repeat(2_000) : order);
        }
    }

    @Test
    void shouldRetryBeforeTheNextMessageOfItsKey() throws Exception {
        answer();
        publish("a", "b");

        run(KeepsTheOrder.class);

        assertThat(stored("OUT")).containsExactly("a", "b");
    }

    static class HasAnInbox extends Invoices {
        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "2", inbox = "true")
        void on(String order) {
            send(write(order) ? "bad" : "again");
        }
    }

    static class HasAnInboxAndATransaction extends HasAnInbox {
        @Override
        @Transactional
        void on(String order) {
            super.on(order);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {HasAnInbox.class, HasAnInboxAndATransaction.class})
    void shouldNotRecordAMessageWhosePublishHasFailed(Class<?> listener) throws Exception {
        answer();
        publish("a");

        run(listener);

        assertThat(stored("OUT")).containsExactly("again");
        assertThat(effects()).containsExactly("a");
    }

    @Test
    void shouldWaitForThePublishesWhenItStops() throws Exception {
        publish("good", "bad");

        try (ListenerContext context = start(Ignores.class)) {
            await().until(() -> calls().size() == 2);
            CompletableFuture<?> stopped = CompletableFuture.runAsync(context.container()::stop);
            await().until(() -> consumer().getNumWaiting() == 0);
            answer();
            stopped.join();

            assertThat(stored("DEAD")).containsExactly("bad");
            awaitSettled();
        }
    }

    @Test
    void shouldReturnTheMessageWhenTheStopHasNoMoreTime() throws Exception {
        shutdownTimeout = Duration.ofMillis(1);
        publish("good");

        try (ListenerContext context = start(Ignores.class)) {
            await().until(() -> calls().size() == 1);
            context.container().stop();
            assertThat(consumer().getAckFloor().getStreamSequence()).isZero();
            answer();
            context.container().start();
            awaitSettled();
        }

        assertThat(calls()).containsExactly("good", "good");
    }
}
