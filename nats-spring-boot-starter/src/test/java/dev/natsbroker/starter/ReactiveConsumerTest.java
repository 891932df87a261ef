package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.core.ConnectionStoppedException;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.SmartLifecycle;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A reactive consumer through outages, failures and shutdowns. */
@Tag("full")
class ReactiveConsumerTest extends ReactiveFixture.OwnServer {
    private void awaitFailed(int count, String detail) {
        await().untilAsserted(() -> {
            Health health = Objects.requireNonNull(context.getBean("natsHealthContributor", HealthIndicator.class)
                    .health());
            assertThat(health.getStatus()).isEqualTo(Status.UP);
            assertThat(String.valueOf(health.getDetails().getOrDefault("failedConsumers", "none")))
                    .contains(detail);
            assertThat(context.getBean(MeterRegistry.class)
                            .get("nats.client.consumers.failed")
                            .gauge()
                            .value())
                    .isEqualTo(count);
        });
    }

    @Test
    void shouldWaitForTheFirstConnection() {
        server.stop();
        start("nats.jetstream.provision-timeout=250ms", "nats.startup-timeout=250ms");
        var consumed = subscribe(acknowledged());
        var watched = subscribe(watched());
        assertThat(subscribe(numbers.get("a")).awaitFailure()).isInstanceOf(NatsConnectionException.class);

        server.start();
        await().ignoreExceptions().untilAsserted(() -> all(numbers.put("a", 7)));
        publish(0, 1);

        assertThat(consumed.awaitCount(1)).containsExactly(0);
        assertThat(watched.awaitCount(1)).containsOnly(7);
    }

    @Test
    void shouldResumeAfterAnOutage() {
        start();
        var consumed = subscribe(acknowledged());
        var watched = subscribe(watched());
        publish(0, 5);
        all(numbers.put("a", 0));
        consumed.awaitCount(5);
        watched.awaitCount(1);

        stopServer();
        server.start();
        publish(5, 5);
        all(numbers.put("b", 1));

        assertThat(consumed.awaitCount(10)).containsExactlyElementsOf(range(10));
        assertThat(watched.awaitCount(2)).containsExactly(0, 1);
    }

    @Test
    void shouldSurviveAnUnreadableMessageAsInTheManual() {
        start();
        all(jetStream.publish("orders.a", "unreadable"));
        publish(0, 2);
        List<Integer> billed = new CopyOnWriteArrayList<>();

        subscribe(deliveries()
                .concatMap(delivery -> Mono.fromSupplier(delivery::value)
                        .doOnNext(billed::add)
                        .then(delivery.ack())
                        .onErrorResume(PayloadConversionException.class, unreadable -> delivery.term())));

        await().until(() -> billed.equals(range(2)) && billing().getNumAckPending() == 0);
        awaitFailed(0, "none");
    }

    @Test
    void shouldReportAFailedSubscriberUntilItSubscribesAgain() {
        start();
        all(jetStream.publish("orders.a", "unreadable"));

        assertThat(subscribe(acknowledged()).awaitFailure()).isInstanceOf(PayloadConversionException.class);
        awaitFailed(1, "ORDERS/billing=The subscriber has ended without acknowledging message 1: ");

        subscribe(acknowledged());
        awaitFailed(0, "none");
    }

    @Test
    void shouldNotReportASubscriberThatAcknowledgesAfterCancelling() {
        start();
        publish(0, 5);

        all(deliveries().take(3)).forEach(delivery -> all(delivery.inProgress().then(delivery.ack())));

        awaitFailed(0, "none");
        assertThat(billing().getNumPending()).isEqualTo(2);
    }

    @Test
    void shouldReportADeletedConsumer() {
        start();
        var consumed = subscribe(acknowledged());
        await().until(() -> billing().getNumWaiting() == 1);

        execute(connection -> connection.jetStreamManagement().deleteConsumer("ORDERS", "billing"));

        assertThat(consumed.awaitFailure()).isInstanceOf(JetStreamException.class);
        assertThat(subscribe(acknowledged()).awaitFailure()).isInstanceOf(JetStreamException.class);
        awaitFailed(1, "ORDERS/billing");
    }

    @Test
    void shouldPrefetchNoMoreThanPublishOnRequests() {
        start();
        publish(0, 60);

        subscribe(deliveries()
                        .publishOn(Schedulers.single(), 1)
                        .concatMap(delivery -> Flux.just(delivery).concatWith(Flux.never())))
                .awaitCount(1);

        await().until(() -> billing().getNumAckPending() == 2);
        assertThat(billing().getNumWaiting()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRedeliverAtOnceWhatWasPulledButNotEmitted(boolean isPartitioned) {
        if (isPartitioned) {
            start(
                    "nats.jetstream.streams.ORDERS.subjects=orders.{id}",
                    "nats.jetstream.streams.ORDERS.partitions=4",
                    "nats.jetstream.streams.ORDERS.partition-by=id");
        } else {
            start();
        }
        publish(0, 200);
        List<Integer> handled = new ArrayList<>();

        for (int round = 0; round < 20; round++) {
            for (var delivery : all(deliveries().take(10, false))) {
                all(delivery.ack());
                handled.add(delivery.value());
            }
        }

        assertThat(handled).containsExactlyInAnyOrderElementsOf(range(200));
    }

    @Test
    void shouldAwaitADeliveryAtShutdown() {
        start("nats.listener.shutdown-timeout=1h");
        publish(0, 1);
        var consumed = subscribe(deliveries());
        var delivery = consumed.awaitCount(1).element();
        await().until(() -> billing().getNumWaiting() == 1);

        var closed = CompletableFuture.runAsync(context::close);
        await().until(() -> billing().getNumWaiting() == 0);
        publish(1, 1);
        all(numbers.put("result", 1));
        assertThat(closed).isNotDone();
        all(delivery.ackConfirmed(LIMIT));

        assertThat(closed).succeedsWithin(LIMIT);
        assertThat(consumed.awaitFailure()).isInstanceOf(ConnectionStoppedException.class);
        assertThat(consumed.items()).hasSize(1);
    }

    @Test
    void shouldAwaitTheDeliveriesOfACancelledSubscriptionAtShutdown() {
        start("nats.listener.shutdown-timeout=1h", "spring.lifecycle.timeout-per-shutdown-phase=1h");
        publish(0, 1);
        var delivery = all(deliveries().next()).get(0);
        subscribe(deliveries());
        await().until(() -> billing().getNumWaiting() == 1);

        var closed = CompletableFuture.runAsync(context::close);

        await().until(() -> billing().getNumWaiting() == 0);
        all(numbers.put("result", 1));
        assertThat(closed).isNotDone();
        all(delivery.ackConfirmed(LIMIT));
        assertThat(closed).succeedsWithin(LIMIT);
    }

    @Test
    void shouldNotAwaitADeliveryWhoseFailureHasEndedTheSubscriber() {
        start("nats.listener.shutdown-timeout=1h", "spring.lifecycle.timeout-per-shutdown-phase=1h");
        all(jetStream.publish("orders.a", "unreadable"));
        subscribe(acknowledged()).awaitFailure();

        assertThat(CompletableFuture.runAsync(context::close)).succeedsWithin(LIMIT);
    }

    @Test
    void shouldFailAnImportThatAShutdownInterruptsWithoutReportingTheConsumer() {
        start();
        publish(0, 1);
        var imported = subscribe(acknowledged().takeUntil(number -> number < 0));
        imported.awaitCount(1);
        var consumers = context.getBean(DefaultNatsConnectionFactory.class).reactiveConsumers();

        context.close();

        assertThat(imported.awaitFailure()).isInstanceOf(ConnectionStoppedException.class);
        assertThat(consumers.failures()).isEmpty();
    }

    @Test
    void shouldWaitAsLongAsTheShutdownPhaseAllows() {
        start("spring.lifecycle.timeout-per-shutdown-phase=30s");

        assertThat(context.getBean("natsReactiveConsumersLifecycle"))
                .hasFieldOrPropertyWithValue("timeout", Duration.ofSeconds(28));
    }

    @Test
    void shouldLimitTheWaitAtShutdown() {
        start("nats.listener.shutdown-timeout=100ms", "spring.lifecycle.timeout-per-shutdown-phase=1h");
        publish(0, 1);
        CompletableFuture<Object> delivered = new CompletableFuture<>();
        var batches = subscribe(deliveries().doOnNext(delivered::complete).buffer(10));
        assertThat(delivered).succeedsWithin(LIMIT);

        assertThat(CompletableFuture.runAsync(context::close)).succeedsWithin(LIMIT);

        assertThat(batches.awaitFailure()).isInstanceOf(NatsConnectionException.class);
        assertThat(batches.items()).as("batches that cannot be acknowledged").isEmpty();
    }

    @Test
    void shouldDeliverToARequestDuringTheGracefulShutdownOfTheWebServer() {
        CompletableFuture<List<Integer>> response = new CompletableFuture<>();
        context.registerBean(
                GracefulShutdown.class,
                () -> new GracefulShutdown(() -> {
                    publish(0, 2);
                    assertThat(response).succeedsWithin(LIMIT);
                }));
        start();
        subscribe(acknowledged().take(2).collectList().doOnNext(response::complete));
        await().until(() -> billing().getNumWaiting() == 1);

        context.close();

        assertThat(response).isCompletedWithValue(range(2));
    }

    /** Waits for the requests in progress, in the phase in which Spring Boot does. */
    private record GracefulShutdown(Runnable awaitRequests) implements SmartLifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {
            awaitRequests.run();
        }

        @Override
        public boolean isRunning() {
            return true;
        }

        @Override
        public int getPhase() {
            return DEFAULT_PHASE - 1024;
        }
    }

    @Test
    void shouldFailAtShutdownWithoutAServer() {
        server.stop();
        start("nats.jetstream.provision-timeout=250ms");
        var consumers = range(200).stream().map(n -> subscribe(deliveries())).toList();

        context.close();

        consumers.forEach(each -> assertThat(each.awaitFailure()).isInstanceOf(ConnectionStoppedException.class));
    }

    @Test
    void shouldResumeAfterTheContextWasStopped() {
        start();
        var consumed = subscribe(acknowledged());
        var watched = subscribe(watched());
        publish(0, 200);
        all(numbers.put("a", 0));
        consumed.awaitCount(1);
        watched.awaitCount(1);

        context.stop();
        context.start();
        publish(200, 1);
        all(numbers.put("b", 1));

        assertThat(consumed.awaitCount(201)).containsExactlyInAnyOrderElementsOf(range(201));
        assertThat(watched.awaitCount(2)).containsExactly(0, 1);
    }

    @Test
    void shouldStartWatchesThatAStopHasInterrupted() {
        start();
        all(numbers.put("a", 0));
        var watched = subscribe(Flux.range(0, 500).flatMap(n -> watched(), 500));

        context.stop();
        context.start();

        assertThat(watched.awaitCount(500)).hasSize(500);
    }
}
