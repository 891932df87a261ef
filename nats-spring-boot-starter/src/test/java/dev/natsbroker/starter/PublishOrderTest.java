package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.StreamMessageSpec;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import io.nats.client.Connection;
import io.nats.client.api.PublishAck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.support.MessageBuilder;
import reactor.core.publisher.Flux;

/** Asynchronous publishes are stored in the order of their calls, and none is left behind. */
@Tag("full")
class PublishOrderTest {
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    private static ConfigurableApplicationContext run(TestServer server, String stream) {
        return Applications.run(
                server,
                Application.class,
                "nats.startup=wait",
                "nats.drain-timeout=" + LIMIT,
                "nats.jetstream.streams." + stream + ".subjects=" + stream + ".>");
    }

    @Test
    void shouldWaitForAcknowledgementsWhenItCloses() {
        List<CompletableFuture<PublishAck>> sent;
        try (ConfigurableApplicationContext context = run(TestServer.shared(), "CLOSING")) {
            sent = publish(context.getBean(JetStreamOperations.class), "CLOSING", 5_000);
        }

        assertInOrder(sent);
    }

    @Test
    void shouldPauseAKeyOnlyInTheStreamThatHasRefusedIt() {
        try (ConfigurableApplicationContext context = run(TestServer.shared(), "PAUSED")) {
            run(TestServer.shared(), "UNPAUSED").close();
            JetStreamOperations jetStream = context.getBean(JetStreamOperations.class);

            List<CompletableFuture<PublishAck>> sent = Stream.of(
                            jetStream.to("PAUSED.a"),
                            jetStream.to("PAUSED.b").expectedLastSequence(99),
                            jetStream.to("PAUSED.c"),
                            jetStream.to("UNPAUSED.a"))
                    .map(message -> message.key("ann")
                            .onFailure(StreamMessageSpec.OnFailure.PAUSE_KEY)
                            .publishAsync())
                    .toList();

            assertThat(sent)
                    .map(each -> each.handle((ack, failure) -> failure == null).join())
                    .containsExactly(true, false, false, true);
            jetStream.resumeKey("ann");
            assertThat(jetStream.to("PAUSED.b").key("ann").publish().getSeqno()).isEqualTo(2);
        }
    }

    @Test
    void shouldLetAReactivePublishFailAlone() {
        try (ConfigurableApplicationContext context = run(TestServer.shared(), "ALONE")) {
            ReactiveJetStreamOperations reactive = context.getBean(ReactiveJetStreamOperations.class);

            List<Long> sequences = Flux.range(0, 200)
                    .map(i -> MessageBuilder.withPayload("x")
                            .setHeader(NatsHeaders.MESSAGE_KEY, "ann")
                            .setHeader("Nats-Expected-Stream", i == 5 ? "OTHER" : "ALONE")
                            .build())
                    .flatMapSequential(
                            message -> reactive.publish("ALONE.a", message).onErrorComplete())
                    .map(PublishAck::getSeqno)
                    .collectList()
                    .block(LIMIT);

            assertThat(sequences).hasSize(199).isSorted();
        }
    }

    @Test
    void shouldKeepTheOrderOfSubscriptions() {
        try (ConfigurableApplicationContext context = run(TestServer.shared(), "SUBSCRIBED")) {
            ReactiveJetStreamOperations reactive = context.getBean(ReactiveJetStreamOperations.class);

            List<Long> sequences = Flux.range(0, 1_000)
                    .flatMapSequential(i -> reactive.publish("SUBSCRIBED." + i, "x"))
                    .map(PublishAck::getSeqno)
                    .collectList()
                    .block(LIMIT);

            assertThat(sequences).hasSize(1_000).isSorted();
        }
    }

    @Test
    void shouldTellEachOfTwoPublishersItsOwnOutcomes() {
        try (ConfigurableApplicationContext one = run(TestServer.shared(), "SHARED");
                ConfigurableApplicationContext other = run(TestServer.shared(), "SHARED")) {
            // given
            JetStreamOperations first = one.getBean(JetStreamOperations.class);
            JetStreamOperations second = other.getBean(JetStreamOperations.class);
            PublishAck original =
                    first.to("SHARED.a").messageId("id").payload("original").publish();
            Map<String, CompletableFuture<PublishAck>> sent = new HashMap<>();
            List<CompletableFuture<PublishAck>> duplicates = new ArrayList<>();
            List<CompletableFuture<PublishAck>> refused = new ArrayList<>();

            // when
            for (int i = 0; i < 4_000; i++) {
                JetStreamOperations publisher = i / 300 % 2 == 0 ? first : second;
                sent.put("m" + i, publisher.publishAsync("SHARED." + i, "m" + i));
                if (i % 700 == 250) {
                    duplicates.add(publisher.to("SHARED.a").messageId("id").publishAsync());
                    refused.add(publisher.to("SHARED.a").expectedLastSequence(0).publishAsync());
                }
            }

            // then
            sent.values().forEach(CompletableFuture::join);
            Map<Long, String> stored = StoredMessages.of(first, "SHARED", original.getSeqno() + sent.size());
            sent.forEach((payload, ack) ->
                    assertThat(stored.get(ack.join().getSeqno())).isEqualTo(payload));
            assertThat(duplicates)
                    .map(CompletableFuture::join)
                    .allMatch(ack -> ack.isDuplicate() && ack.getSeqno() == original.getSeqno());
            assertThat(refused).allSatisfy(ack -> assertThatThrownBy(ack::join).hasMessageContaining("10071"));
        }
    }

    @Test
    void shouldNotLetABlockingPublishOvertakeABurst() {
        try (ConfigurableApplicationContext context = run(TestServer.shared(), "BURST")) {
            JetStreamOperations jetStream = context.getBean(JetStreamOperations.class);

            List<CompletableFuture<PublishAck>> sent = new ArrayList<>(publish(jetStream, "BURST", 3_000));
            sent.add(CompletableFuture.completedFuture(jetStream.publish("BURST.last", "x")));

            assertInOrder(sent);
        }
    }

    @Test
    @StopsTheServer
    void shouldKeepTheOrderThroughAReconnect() {
        try (TestServer server = TestServer.startOwn();
                ConfigurableApplicationContext context = run(server, "RESTARTED")) {
            // given
            JetStreamOperations jetStream = context.getBean(JetStreamOperations.class);
            NatsConnectionFactory connections = context.getBean(NatsConnectionFactory.class);
            jetStream.publishAsync("RESTARTED.first", "x").join();
            server.stop();
            await().until(() -> connections.getStatus() != Connection.Status.CONNECTED);

            // when
            List<CompletableFuture<PublishAck>> sent = new ArrayList<>(publish(jetStream, "RESTARTED", 200));
            server.start();
            sent.addAll(publish(jetStream, "RESTARTED", 200));

            // then
            await().until(() -> sent.stream().allMatch(CompletableFuture::isDone));
            assertInOrder(sent);
        }
    }

    private static List<CompletableFuture<PublishAck>> publish(
            JetStreamOperations jetStream, String stream, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> jetStream.publishAsync(stream + "." + i, "x"))
                .toList();
    }

    private static void assertInOrder(List<CompletableFuture<PublishAck>> sent) {
        sent.forEach(CompletableFuture::join);
        assertThat(sent).map(ack -> ack.join().getSeqno()).isSorted().doesNotHaveDuplicates();
    }
}
