package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.Redrive;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import tools.jackson.databind.json.JsonMapper;

class ReactiveJetStreamTemplateTest {

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static JetStreamManagement management;
    private static ReactiveJetStreamTemplate template;

    record Order(String item, int count) {}

    @BeforeAll
    static void connect() throws Exception {
        NatsConnectionFactory connections = nats.connectionFactory();
        management = connections.getConnection().jetStreamManagement();
        template = new ReactiveJetStreamTemplate(
                connections, new PayloadConverters(new JacksonConverter(JsonMapper.shared())));
        management.addStream(StreamConfiguration.builder()
                .name("ORDERS")
                .subjects("orders.>")
                .storageType(StorageType.File)
                .build());
    }

    private static void consumer(String name) throws Exception {
        management.addOrUpdateConsumer(
                "ORDERS",
                ConsumerConfiguration.builder()
                        .durable(name)
                        .filterSubject("orders." + name)
                        .build());
    }

    private static void publish(String name, int count) {
        Flux.range(1, count)
                .concatMap(n -> template.publish("orders." + name, new Order(name, n)))
                .blockLast(LIMIT);
    }

    @Test
    void shouldRedrive() throws Exception {
        // given a message that is no dead letter
        management.addStream(StreamConfiguration.builder().name("DEAD").build());
        template.publish("DEAD", "x").block(LIMIT);

        // when
        template.redrive("DEAD", Redrive.all()).block(LIMIT);

        // then
        await().until(() -> template.redriveStatus("DEAD").block(LIMIT).skipped() == 1);
        StepVerifier.create(template.cancelRedrive("MISSING"))
                .expectErrorSatisfies(
                        failure -> assertThat(failure).hasMessageContaining("CANCEL.MISSING' was rejected"))
                .verify(LIMIT);
    }

    @Test
    @Tag("full")
    void shouldPublish() {
        StepVerifier.create(template.publish("orders.published", new Order("pen", 1), "id-1"))
                .assertNext(ack -> assertThat(ack.isDuplicate()).isFalse())
                .expectComplete()
                .verify(LIMIT);
        StepVerifier.create(template.publish("orders.published", new Order("pen", 1), "id-1"))
                .assertNext(ack -> assertThat(ack.isDuplicate()).isTrue())
                .expectComplete()
                .verify(LIMIT);
        StepVerifier.create(template.publish("nowhere", "x"))
                .expectErrorSatisfies(e ->
                        assertThat(e).isInstanceOf(JetStreamException.class).hasMessageContaining("'nowhere'"))
                .verify(LIMIT);
    }

    @Test
    void shouldPullOnlyWhatIsRequested() throws Exception {
        // given
        consumer("requested");
        publish("requested", 10);

        // when
        StepVerifier.create(template.consume("ORDERS", "requested", Order.class), 3)
                .expectNextCount(3)
                .then(() -> assertThat(info("requested").getNumPending()).isEqualTo(7))
                .thenRequest(2)
                .expectNextCount(2)
                .thenCancel()
                .verify(LIMIT);

        // then
        assertThat(info("requested").getNumAckPending()).isEqualTo(5);
    }

    private static ConsumerInfo info(String consumer) {
        try {
            return management.getConsumerInfo("ORDERS", consumer);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    @Tag("full")
    void shouldAcknowledge() throws Exception {
        // given
        consumer("acked");
        publish("acked", 120);

        // when
        StepVerifier.create(template.consume("ORDERS", "acked", Order.class)
                        .concatMap(delivery -> delivery.inProgress()
                                .then(
                                        delivery.value().count() % 20 != 0
                                                ? delivery.ack()
                                                : delivery.ackConfirmed(LIMIT))
                                .thenReturn(delivery.value().count()))
                        .take(120))
                .expectNextCount(120)
                .expectComplete()
                .verify(LIMIT);

        // then
        await().until(() -> info("acked").getNumAckPending() == 0);
        assertThat(info("acked").getAckFloor().getConsumerSequence()).isGreaterThanOrEqualTo(120);
    }

    @Test
    void shouldDeliverAgainOrNever() throws Exception {
        // given
        consumer("again");
        template.publish("orders.again", "no JSON").block(LIMIT);
        publish("again", 1);

        // then
        StepVerifier.create(template.consume("ORDERS", "again", Order.class))
                .assertNext(delivery -> {
                    assertThatThrownBy(delivery::value).isInstanceOf(PayloadConversionException.class);
                    delivery.term().block();
                })
                .assertNext(delivery -> delivery.nak(Duration.ofMillis(1)).block())
                .assertNext(delivery -> {
                    assertThat(delivery.value()).isEqualTo(new Order("again", 1));
                    assertThat(delivery.message().metaData().deliveredCount()).isEqualTo(2);
                    delivery.ack().block();
                })
                .thenCancel()
                .verify(LIMIT);
    }

    @Test
    @Tag("full")
    void shouldSendTheAcksOfAFastSubscriberThatThenBlocks() throws Exception {
        consumer("fast");
        Flux.range(0, 5_000).flatMap(n -> template.publish("orders.fast", "x")).blockLast(LIMIT);

        Long handled = template.consume("ORDERS", "fast", String.class)
                .take(5_000)
                .index()
                .doOnNext(each -> {
                    if (each.getT1() == 4_321) {
                        await().until(() -> info("fast").getAckFloor().getConsumerSequence() == 4_321);
                    }
                })
                .flatMap(each -> each.getT2().ack().thenReturn(each))
                .count()
                .block(LIMIT);

        assertThat(handled).isEqualTo(5_000);
        await().until(() -> info("fast").getNumAckPending() == 0);
    }

    @Test
    void shouldEmitWhatAConsumerWithoutAcksHasPulledBeforeAStop() throws Exception {
        management.addOrUpdateConsumer(
                "ORDERS",
                ConsumerConfiguration.builder()
                        .durable("once")
                        .filterSubject("orders.once")
                        .ackPolicy(AckPolicy.None)
                        .build());
        publish("once", 4);
        DefaultNatsConnectionFactory connections =
                new DefaultNatsConnectionFactory("own", nats::options, BrokerFixture.SETTINGS);
        try {
            Flux<?> deliveries = new ReactiveJetStreamTemplate(connections, new PayloadConverters())
                    .consume("ORDERS", "once", byte[].class)
                    .skip(2) // the window now has two places
                    .doOnNext(delivery -> {
                        await().until(() -> info("once").getNumPending() == 0);
                        connections.reactiveConsumers().stop(LIMIT);
                    });

            assertThat(deliveries.take(2).count().block(LIMIT)).isEqualTo(2);
        } finally {
            connections.destroy();
        }
    }

    @Test
    void shouldLetANonBlockingThreadAwaitAnAck() throws Exception {
        consumer("awaited");
        publish("awaited", 1);

        template.consume("ORDERS", "awaited", Order.class)
                .next()
                .publishOn(Schedulers.parallel())
                .doOnNext(delivery -> delivery.ack().block())
                .block(LIMIT);

        await().until(() -> info("awaited").getNumAckPending() == 0);
    }

    @Test
    @Tag("full")
    void shouldHoldFewMessagesForAnUnboundedSubscriberThatSlowsDown() throws Exception {
        consumer("slowed");
        Flux.range(0, 5_000)
                .flatMap(n -> template.publish("orders.slowed", "x"))
                .blockLast(LIMIT);

        Long pulled = template.consume("ORDERS", "slowed", String.class)
                .doOnNext(delivery -> delivery.ack().subscribe())
                .skip(3_000)
                .map(delivery -> info("slowed").getDelivered().getConsumerSequence())
                .blockFirst(LIMIT);

        assertThat(pulled).isLessThanOrEqualTo(3_100);
    }

    @Test
    void shouldEndWithoutConsumer() {
        StepVerifier.create(template.consume("ORDERS", "missing", Order.class))
                .expectErrorSatisfies(e -> assertThat(e)
                        .isInstanceOf(JetStreamException.class)
                        .hasMessageContaining("'missing'")
                        .hasMessageContaining("'ORDERS'"))
                .verify(LIMIT);
    }

    @Test
    @Tag("full")
    void shouldGoOnAfterTheServerWasAway() throws Exception {
        // given
        consumer("resumed");
        publish("resumed", 2);

        // then
        StepVerifier.create(template.consume("ORDERS", "resumed", Order.class)
                        .concatMap(delivery -> delivery.ack().thenReturn(delivery.value()))
                        .distinct()
                        .take(3))
                .expectNextCount(2)
                .then(ReactiveJetStreamTemplateTest::restart)
                .then(() -> template.publish("orders.resumed", new Order("resumed", 3))
                        .retry(20)
                        .block(LIMIT))
                .expectNext(new Order("resumed", 3))
                .expectComplete()
                .verify(LIMIT);
    }

    private static void restart() {
        try {
            nats.stop();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        nats.restart();
    }

    @Test
    @Tag("full")
    void shouldKeepTheConnectionWithABacklogOfLargeMessages() throws Exception {
        // given
        management.addStream(StreamConfiguration.builder()
                .name("SCANS")
                .subjects("scans")
                .storageType(StorageType.Memory)
                .build());
        for (int i = 0; i < 30; i++) {
            management.jetStream().publish("scans", new byte[900_000]);
        }
        for (int i = 0; i < 4; i++) {
            management.addOrUpdateConsumer(
                    "SCANS", ConsumerConfiguration.builder().durable("c" + i).build());
        }
        NatsConnectionFactory connections = nats.connectionFactory();
        ReactiveJetStreamTemplate own = new ReactiveJetStreamTemplate(connections, new PayloadConverters());

        // when
        Long received = Flux.range(0, 4)
                .flatMap(i -> own.consume("SCANS", "c" + i, byte[].class).take(30))
                .count()
                .block(LIMIT);

        // then
        assertThat(received).isEqualTo(120);
        assertThat(connections.getConnection().getStatistics().getReconnects()).isZero();
    }
}
