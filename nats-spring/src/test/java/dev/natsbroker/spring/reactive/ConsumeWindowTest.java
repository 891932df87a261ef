package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.JetStreamException;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** How much {@code consume} pulls, and when. */
@Tag("full")
class ConsumeWindowTest {

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final Sources sources = new Sources(nats);

    @AfterEach
    void close() throws Exception {
        sources.close();
        sources.deleteAll();
    }

    private Sources.Jobs stored(boolean isPartitioned, int count) {
        Sources.Jobs jobs = sources.jobs(isPartitioned);
        IntStream.range(0, count).forEach(jobs::publish);
        return jobs;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPullOneMessageForASubscriberThatTakesOne(boolean isPartitioned) {
        Sources.Jobs jobs = stored(isPartitioned, 20);

        jobs.acknowledged().next().repeat(9).blockLast(LIMIT);

        assertThat(jobs.delivered()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHoldNoMoreThanTheSubscriberHasTaken(boolean isPartitioned) {
        Sources.Jobs jobs = stored(isPartitioned, 100);

        jobs.acknowledged()
                .index()
                .doOnNext(each -> assertThat(jobs.delivered()).isLessThanOrEqualTo(Math.max(1, 2 * each.getT1())))
                .take(100, false)
                .blockLast(LIMIT);
    }

    /** Short subscriptions tend to ask the partitions in the same order, and so return a message of the same one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotReturnAMessageTwiceWhenSubscriptionsAreShort(boolean isPartitioned) {
        Sources.Jobs jobs = stored(isPartitioned, 120);

        List<Long> deliveries = jobs.deliveries(String.class)
                .doOnNext(delivery -> delivery.ackConfirmed(LIMIT).block())
                .map(delivery -> delivery.message().metaData().deliveredCount())
                .take(3, false)
                .repeat(39)
                .collectList()
                .block(LIMIT);

        assertThat(deliveries).hasSize(120).allMatch(count -> count <= 2);
    }

    @Test
    void shouldShareTheDemandAmongPartitions() {
        Sources.Jobs jobs = stored(true, 100);

        StepVerifier.create(jobs.acknowledged(), 50)
                .expectNextCount(50)
                .then(() -> assertThat(jobs.delivered()).isEqualTo(50))
                .thenCancel()
                .verify(LIMIT);
    }

    @Test
    void shouldPullBatchesFromPartitions() throws Exception {
        Sources.Jobs jobs = stored(true, 2_000);
        AtomicInteger pulls = new AtomicInteger();
        Connection observer = nats.connect();
        observer.createDispatcher(pull -> pulls.incrementAndGet()).subscribe("$JS.API.CONSUMER.MSG.NEXT.>");
        observer.flush(LIMIT);

        jobs.deliveries(String.class)
                .concatMap(delivery -> delivery.ack().thenReturn(1), 256)
                .take(2_000)
                .blockLast(LIMIT);

        observer.drain(LIMIT).get();
        assertThat(pulls.get()).isBetween(1, 200);
    }

    /** Each cancellation leaves a request at the server for a moment, which can take a job and return it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotUseUpDeliveriesWhenAnIdleSubscriberIsCancelledOften(boolean isPartitioned) throws Exception {
        // A job that is in transit when that request is dropped has to wait for its redelivery.
        Sources.Jobs jobs = sources.jobs(isPartitioned, Duration.ofSeconds(2));
        Sinks.Many<Message> pulls = Sinks.many().multicast().directBestEffort();
        Connection observer = nats.connect();
        observer.createDispatcher(pulls::tryEmitNext).subscribe("$JS.API.CONSUMER.MSG.NEXT.>");
        observer.flush(LIMIT);
        // A cancelled subscription sends a probe, with the number 0.
        Flux<Message> requests =
                pulls.asFlux().filter(pull -> !pull.getReplyTo().endsWith(".0"));

        for (int job = 0; job < 15; job++) {
            jobs.acknowledged().takeUntilOther(requests).repeat(9).blockLast(LIMIT);
            jobs.publish(job);

            Long deliveries = jobs.deliveries(String.class)
                    .next()
                    .delayUntil(delivery -> delivery.ackConfirmed(LIMIT))
                    .map(delivery -> delivery.message().metaData().deliveredCount())
                    .block(LIMIT);

            assertThat(deliveries).isBetween(1L, 2L);
        }
    }

    @Test
    void shouldKeepTheConnectionWhenManyConsumersGetLargeMessagesAtOnce() {
        List<Sources.Jobs> all =
                Stream.generate(() -> sources.jobs(false)).limit(60).toList();
        for (Sources.Jobs jobs : all) {
            IntStream.range(0, 6).forEach(key -> jobs.publish(key, new byte[key < 3 ? 1 : 900_000]));
        }

        Long received = Flux.fromIterable(all)
                .flatMap(jobs -> jobs.deliveries(byte[].class).take(6))
                .flatMap(delivery -> delivery.ack().thenReturn(1))
                .count()
                .block(LIMIT);

        assertThat(received).isEqualTo(360);
        assertThat(sources.connections.getConnection().getStatistics().getReconnects())
                .isZero();
    }

    @Test
    void shouldGetMessagesBeyondTheByteLimitOfTheConsumersRequests() throws Exception {
        var management = nats.client().jetStreamManagement();
        management.addStream(StreamConfiguration.builder().name("LIMITED").build());
        management.addOrUpdateConsumer(
                "LIMITED",
                ConsumerConfiguration.builder().durable("c").maxBytes(1_000).build());
        for (int size : List.of(10, 5_000, 10, 10, 5_000)) {
            management.jetStream().publish("LIMITED", new byte[size]);
        }

        StepVerifier.create(sources.jetStream
                        .consume("LIMITED", "c", byte[].class)
                        .concatMap(delivery -> delivery.ack().thenReturn(delivery.value().length), 8)
                        .take(5))
                .expectNext(10, 5_000, 10, 10, 5_000)
                .expectComplete()
                .verify(LIMIT);
    }

    @Test
    void shouldWaitOnlyForAStreamThatTheApplicationHasYetToProvision() throws Exception {
        sources.connections.pendingDeclarations().add(List.of("LATE"));
        Connection observer = nats.connect();
        AtomicInteger lookUps = new AtomicInteger();
        observer.createDispatcher(any -> lookUps.incrementAndGet()).subscribe("$JS.API.CONSUMER.INFO.LATE.c");
        observer.flush(LIMIT);

        CompletableFuture<?> late = sources.jetStream
                .consume("LATE", "c", String.class)
                .next()
                .flatMap(ReactiveDelivery::ack)
                .toFuture();
        StepVerifier.create(sources.jetStream.consume("UNDECLARED", "c", String.class))
                .expectError(JetStreamException.class)
                .verify(LIMIT);
        await().until(() -> lookUps.get() > 1);
        var management = observer.jetStreamManagement();
        management.addStream(StreamConfiguration.builder().name("LATE").build());
        management.addOrUpdateConsumer(
                "LATE", ConsumerConfiguration.builder().durable("c").build());
        sources.connections.pendingDeclarations().remove(List.of("LATE"));
        management.jetStream().publish("LATE", new byte[1]);

        assertThat(late).succeedsWithin(LIMIT);
    }
}
