package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.autoconfigure.endpoint.NatsEndpoint;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import io.nats.client.Connection;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;

@NatsApplicationTest
@TestPropertySource(
        properties = {
            "nats.jetstream.streams.KEYED.subjects=keyed.>",
            "nats.jetstream.streams.KEYED.storage=memory",
            "management.endpoints.web.exposure.include=*"
        })
@Tag("full")
class OrderAndReplayTest {
    private static final String STREAM = "KEYED";

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Listeners.class)
    static class Application {}

    static class Listeners {
        final List<String> handled = new CopyOnWriteArrayList<>();
        final Set<String> failed = ConcurrentHashMap.newKeySet();
        volatile CountDownLatch gate = new CountDownLatch(0);

        private void failOnce(String text) {
            if (text.endsWith("1") && failed.add(text)) {
                throw new IllegalStateException(text);
            }
        }

        @JetStreamListener(
                id = "key",
                stream = STREAM,
                consumer = "key",
                subjects = "keyed.key",
                orderBy = "key",
                concurrency = "4",
                retryDelay = "20ms")
        @JetStreamListener(
                id = "token",
                stream = STREAM,
                consumer = "token",
                subjects = "keyed.token.{key}",
                orderBy = "key",
                autoStartup = "false")
        @JetStreamListener(id = "pull", stream = STREAM, consumer = "pull", subjects = "keyed.pull")
        @JetStreamListener(
                id = "push",
                stream = STREAM,
                consumer = "push",
                subjects = "keyed.push",
                mode = DeliveryMode.PUSH)
        @JetStreamListener(id = "ordered", stream = STREAM, subjects = "keyed.ordered", mode = DeliveryMode.ORDERED)
        @JetStreamListener(
                id = "behind",
                stream = STREAM,
                consumer = "behind",
                subjects = "keyed.behind",
                retryDelay = "1h",
                retryMaxDelay = "1h")
        @JetStreamListener(id = "one", stream = STREAM, consumer = "shared", subjects = "keyed.shared")
        @JetStreamListener(id = "two", stream = STREAM, consumer = "shared", subjects = "keyed.shared", prefetch = "3")
        @JetStreamListener(id = "busy", stream = STREAM, consumer = "busy", subjects = "keyed.busy", prefetch = "3")
        @JetStreamListener(
                id = "new",
                stream = STREAM,
                consumer = "new",
                subjects = "keyed.new",
                deliverPolicy = DeliverPolicy.New)
        void on(String text) throws InterruptedException {
            failOnce(text);
            if (text.equals("slow")) {
                assertThat(gate.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            }
            handled.add(text);
        }

        @JetStreamListener(
                id = "batch",
                stream = STREAM,
                consumer = "batch",
                subjects = "keyed.batch",
                orderBy = "key",
                batch = true,
                batchSize = "10",
                batchWait = "10ms",
                retryDelay = "20ms")
        void on(List<String> texts) {
            texts.forEach(this::failOnce);
            handled.addAll(texts);
        }
    }

    @Autowired
    private Listeners listeners;

    @Autowired
    private JetStreamOperations jetStream;

    @Autowired
    private Connection connection;

    @Autowired
    private NatsListenerEndpointRegistry registry;

    @Autowired
    private NatsEndpoint endpoint;

    @BeforeEach
    void forget() {
        listeners.handled.clear();
        listeners.failed.clear();
    }

    /** The first letter of a text is its key. Returns when the last one was stored. */
    private Instant publish(String listener, String... texts) throws Exception {
        long last = 0;
        for (String text : texts) {
            last = jetStream
                    .to("keyed." + listener)
                    .payload(text)
                    .key(text.substring(0, 1))
                    .publish()
                    .getSeqno();
        }
        return Objects.requireNonNull(connection
                        .jetStreamManagement()
                        .getMessage(STREAM, last)
                        .getTime())
                .toInstant();
    }

    private void awaitHandled(String... texts) {
        await().untilAsserted(() -> assertThat(listeners.handled).containsExactly(texts));
        listeners.handled.clear();
    }

    private ConsumerInfo info(String consumer) throws Exception {
        return connection.jetStreamManagement().getConsumerInfo(STREAM, consumer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "batch"})
    void shouldKeepTheOrderOfEachKeyThroughRetries(String listener) throws Exception {
        publish(listener, "a1", "a2", "b1", "a3", "b2");

        await().until(() -> listeners.handled.size() == 5);
        assertThat(listeners.handled).containsSubsequence("a1", "a2", "a3").containsSubsequence("b1", "b2");
    }

    @Test
    @EmbeddedOnly
    void shouldHandleOtherKeysMeanwhile() throws Exception {
        listeners.gate = new CountDownLatch(1);

        publish("key", "slow", "second", "other");

        awaitHandled("other");
        listeners.gate.countDown();
        awaitHandled("slow", "second");
    }

    @Test
    @EmbeddedOnly
    void shouldPreferAPlaceholderThatIsNamedKey() throws Exception {
        registry.start("token");

        assertThat(info("token").getConsumerConfiguration().getMetadata())
                .containsKey("broker.in_force.max_ack_pending_per_subject")
                .doesNotContainKey("broker.parallel_keys");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pull", "push", "ordered"})
    void shouldReplayFromATime(String listener) throws Exception {
        publish(listener, "a");
        Instant second = publish(listener, "b");
        publish(listener, "c");
        awaitHandled("a", "b", "c");

        endpoint.control(listener, "replay", second.toString());
        awaitHandled("b", "c");

        registry.pause(listener);
        registry.replayFrom(listener, Instant.MIN);
        assertThat(registry.getContainer(listener).isPaused()).isTrue();
        registry.resume(listener);
        awaitHandled("a", "b", "c");

        registry.replayFrom(listener, Instant.MAX);
        publish(listener, "d");
        awaitHandled("d");
    }

    @Test
    void shouldSkipNothingThatIsOlderThanTheTime() throws Exception {
        Instant second = publish("behind", "a1", "b");
        awaitHandled("b");

        registry.replayFrom("behind", second);
        awaitHandled("a1", "b");

        registry.pause("behind");
        registry.replayFrom("behind", publish("behind", "c", "d"));
        registry.resume("behind");
        awaitHandled("c", "d");
    }

    @Test
    void shouldReplayAfterTheRunningMessageAndBeforeTheBufferedOnes() throws Exception {
        listeners.gate = new CountDownLatch(1);
        Instant first = publish("busy", "a");
        publish("busy", "slow", "buffered");
        awaitHandled("a");
        await().until(() -> registry.getContainer("busy").getSnapshot().received() == 2);

        CompletableFuture<Void> replay = CompletableFuture.runAsync(() -> registry.replayFrom("busy", first));
        await().until(() ->
                !Objects.requireNonNull(endpoint.nats().jetStream().get("busy")).consuming());
        await().until(() ->
                Objects.requireNonNull(endpoint.nats().jetStream().get("busy")).inFlight() == 1);
        listeners.gate.countDown();

        replay.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        awaitHandled("slow", "a", "slow", "buffered");
    }

    @Test
    void shouldReplayForAnotherInstanceThatHoldsMessages() throws Exception {
        listeners.gate = new CountDownLatch(1);
        registry.pause("one");
        Instant first = publish("shared", "a");
        publish("shared", "slow", "buffered");
        awaitHandled("a");
        await().until(() -> info("shared").getNumPending() == 0);

        registry.replayFrom("one", first);
        listeners.gate.countDown();

        awaitHandled("slow", "buffered", "a", "slow", "buffered");
    }

    @Test
    void shouldSayWhyItCannotReplayAndGoOn() throws Exception {
        Instant time = publish("new", "a");
        awaitHandled("a");
        await().until(() -> info("new").getNumAckPending() == 0);

        assertThatThrownBy(() -> endpoint.control("new", "replay", time.toString()))
                .isInstanceOf(InvalidEndpointRequestException.class)
                .hasMessageContaining("deliver policy of new");
        assertThatThrownBy(() -> endpoint.control("new", "replay", "yesterday")).hasMessageContaining("needs 'from'");

        publish("new", "b");
        awaitHandled("b");
    }
}
