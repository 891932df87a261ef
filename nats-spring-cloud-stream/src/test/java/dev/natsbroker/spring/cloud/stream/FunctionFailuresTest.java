package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import dev.natsbroker.test.PublishedMessage;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.NUID;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cloud.stream.binder.BinderHeaders;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.Message;
import org.springframework.util.Assert;
import reactor.core.publisher.Flux;

/** What functions cannot handle waits in its stream, or becomes a dead letter. */
@EmbeddedNats
@Tag("full")
class FunctionFailuresTest {

    record Order(String article, int count) {}

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        final List<String> handled = new CopyOnWriteArrayList<>();
        final List<String> intercepted = new CopyOnWriteArrayList<>();

        @Bean
        @ConditionalOnProperty("intercepted")
        SendInterceptor interceptor() {
            return (subject, headers) -> intercepted.add(subject);
        }

        @Bean
        Function<String, String> plain() {
            return order -> {
                handled.add(order);
                return order;
            };
        }

        @Bean
        Consumer<String> failEightTimes() {
            return order -> {
                handled.add(order);
                Assert.state(order.equals("marker") || handled.size() > 8, "the service is down");
            };
        }

        @Bean
        Function<Flux<String>, Flux<String>> reactive() {
            return orders -> orders.doOnNext(order -> {
                handled.add(order);
                Assert.state(!order.equals("bad"), "one bad order");
            });
        }

        @Bean
        Consumer<Flux<String>> sink() {
            return orders -> orders.subscribe(handled::add);
        }

        @Bean
        Function<String, Flux<String>> expanding() {
            return Flux::just;
        }

        @Bean
        Consumer<Message<List<Order>>> batch() {
            return orders -> {
                handled.add(orders.getPayload().stream().map(Order::article).toList() + " with the headers of "
                        + orders.getHeaders()
                                .get(BinderHeaders.BATCH_HEADERS, List.class)
                                .size());
                orders.getHeaders().get(NatsHeaders.ACK, Ack.class).ack();
            };
        }
    }

    private final String in = "in" + NUID.nextGlobal();
    private final String out = "out" + NUID.nextGlobal();
    private NatsBroker broker;
    private BinderFixture other;
    private JetStreamManagement streams;
    private ConfigurableApplicationContext context;

    @BeforeEach
    void createInput(NatsBroker given) throws Exception {
        broker = given;
        other = new BinderFixture(broker);
        streams = other.jetStream().execute(Connection::jetStreamManagement);
        create(in);
    }

    @AfterEach
    void close() {
        context.close();
        other.close();
    }

    private void create(String stream) throws Exception {
        streams.addStream(StreamConfiguration.builder()
                .name(stream)
                .subjects(stream)
                .storageType(StorageType.Memory)
                .build());
    }

    private void publish(String... orders) throws Exception {
        for (String order : orders) {
            streams.jetStream().publish(in, order.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** {@code @} in a property stands for the function. */
    private List<String> start(String function, String... properties) {
        return startWithDefaults(
                function,
                Stream.concat(
                                Stream.of(
                                        "spring.cloud.stream.bindings.@-in-0.consumer.max-attempts=1",
                                        "spring.cloud.stream.nats.bindings.reactive-in-0.consumer.ack-mode=auto"),
                                Stream.of(properties))
                        .toArray(String[]::new));
    }

    private List<String> startWithDefaults(String function, String... properties) {
        Stream<String> own = Stream.of(
                "nats.servers=" + broker.clientUri(),
                "nats.jetstream.listener.retry-interval=50ms",
                "logging.level.root=off",
                "spring.cloud.function.definition=@",
                "spring.cloud.stream.binding-retry-interval=1",
                "spring.cloud.stream.bindings.@-in-0.destination=" + in,
                "spring.cloud.stream.bindings.@-in-0.group=app",
                "spring.cloud.stream.bindings.@-out-0.destination=" + out);
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(Stream.of(Wait.PROPERTIES.stream(), own, Stream.of(properties))
                        .flatMap(some -> some)
                        .map(property -> property.replace("@", function))
                        .toArray(String[]::new))
                .run();
        return context.getBean(Application.class).handled;
    }

    private long count(String stream) throws Exception {
        return streams.getStreamInfo(stream).getStreamState().getMsgCount();
    }

    private ConsumerInfo consumer() throws Exception {
        return streams.getConsumerInfo(in, in + "-app");
    }

    private Health health() {
        CompositeHealthContributor binders =
                context.getBean("bindersHealthContributor", CompositeHealthContributor.class);
        return ((HealthIndicator) binders.getContributor("nats")).health();
    }

    private void awaitDown(String reason) {
        await().untilAsserted(
                        () -> assertThat(String.valueOf(health().getDetails().get("bindings")))
                                .contains(reason));
        assertThat(health().getStatus()).isEqualTo(Status.DOWN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "reactive"})
    void shouldHandleNothingBeforeTheOutputIsBound(String function) throws Exception {
        publish("tea", "milk");

        List<String> handled = start(function, "spring.cloud.stream.nats.binder.provision=validate");
        awaitDown("'" + function + "-out-0' is not bound yet");
        assertThat(consumer().getDelivered().getConsumerSequence()).isZero();
        create(out);

        await().until(() -> count(out) == 2);
        assertThat(handled).containsExactly("tea", "milk");
        assertThat(health().getStatus()).isEqualTo(Status.UP);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "reactive"})
    void shouldUseUpNoAttemptWhileTheOutputIsUnavailable(String function, NatsAssertions nats) throws Exception {
        start(function);
        streams.updateStream(
                StreamConfiguration.builder(streams.getStreamInfo(out).getConfiguration())
                        .maxMessages(1)
                        .discardPolicy(DiscardPolicy.New)
                        .build());

        publish("tea", "milk");
        await().until(() -> nats.published(out).messages().size() > 2);
        streams.purgeStream(out);

        await().until(() -> consumer().getAckFloor().getStreamSequence() == 2);
        assertThat(streams.getMessage(out, 2).getData()).asString().isEqualTo("milk");
    }

    @Test
    void shouldInterceptAResultOnceWhileItsOutputIsUnavailable(NatsAssertions nats) throws Exception {
        start("reactive", "intercepted=true");
        streams.updateStream(
                StreamConfiguration.builder(streams.getStreamInfo(out).getConfiguration())
                        .maxMessages(1)
                        .discardPolicy(DiscardPolicy.New)
                        .build());

        publish("tea", "milk");
        await().until(() -> nats.published(out).messages().size() > 2);
        streams.purgeStream(out);

        await().until(() -> consumer().getAckFloor().getStreamSequence() == 2);
        assertThat(context.getBean(Application.class).intercepted).containsExactly(out, out);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "reactive"})
    void shouldMakeADeadLetterOfAMessageWhoseResultIsRejected(String function, NatsAssertions nats) throws Exception {
        streams.addStream(StreamConfiguration.builder()
                .name(out)
                .subjects(out)
                .maximumMessageSize(1_000)
                .build());
        start(function, "spring.cloud.stream.nats.default.consumer.auto-bind-dlq=true");

        publish("x".repeat(2_000), "tea");

        assertThat(nats.published("dead." + in + ".>")
                        .awaitCount(1, LIMIT)
                        .messages()
                        .get(0)
                        .text())
                .hasSize(2_000);
        await().until(() -> count(out) == 1);
    }

    @Test
    void shouldLeaveMessagesInTheStreamWhenAFluxHasEnded() throws Exception {
        List<String> handled = start("reactive");

        publish("tea", "bad", "milk");
        awaitDown("its function has no subscription");
        context.close();

        assertThat(handled).containsExactly("tea", "bad");
        assertThat(consumer().getAckFloor().getStreamSequence()).isOne();
        List<String> next = start("plain");
        await().untilAsserted(() -> assertThat(next).containsExactlyInAnyOrder("bad", "milk"));
    }

    @Test
    void shouldMakeADeadLetterOfTheMessageAtWhichAFluxHasEnded(NatsAssertions nats) throws Exception {
        String letters = "spring.cloud.stream.nats.default.consumer.auto-bind-dlq=true";
        start("reactive", letters);

        publish("bad", "milk");
        assertThat(nats.published("dead." + in + ".>")
                        .awaitCount(1, LIMIT)
                        .messages()
                        .get(0)
                        .text())
                .isEqualTo("bad");
        context.close();

        List<String> next = start("reactive", letters);
        await().untilAsserted(() -> assertThat(next).containsExactly("milk"));
    }

    @Test
    void shouldMakeDeadLettersOfTheUnreadableMessagesOfABatch(NatsAssertions nats) throws Exception {
        publish(
                "{\"article\":\"tea\",\"count\":1}",
                "{\"count\":\"many\"}",
                "<order/>",
                "{\"article\":\"milk\",\"count\":2}");

        List<String> handled = start(
                "batch",
                "spring.cloud.stream.bindings.@-in-0.consumer.batch-mode=true",
                "spring.cloud.stream.nats.default.consumer.batch-size=4",
                "spring.cloud.stream.nats.default.consumer.batch-wait=1h",
                "spring.cloud.stream.nats.default.consumer.ack-mode=manual",
                "spring.cloud.stream.nats.default.consumer.auto-bind-dlq=true");

        assertThat(nats.published("dead." + in + ".>").awaitCount(2, LIMIT).messages())
                .extracting(PublishedMessage::text)
                .containsExactly("{\"count\":\"many\"}", "<order/>");
        assertThat(handled).containsExactly("[tea, milk] with the headers of 2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadAllSubjectsOfAWildcardAlthoughOutputsComeFirst(boolean isOfAnotherApplication) {
        if (isOfAnotherApplication) {
            other.send(in + ".paid");
        }
        List<String> handled = start(
                "plain",
                "spring.cloud.stream.bindings.@-in-0.destination=" + in + ".>",
                "spring.cloud.stream.output-bindings=created;paid",
                "spring.cloud.stream.bindings.created-out-0.destination=" + in + ".created",
                "spring.cloud.stream.bindings.paid-out-0.destination=" + in + ".paid");

        List.of("created-out-0", "paid-out-0", in + ".sent")
                .forEach(output -> context.getBean(StreamBridge.class).send(output, output));

        await().untilAsserted(() -> assertThat(handled).containsExactly("created-out-0", "paid-out-0", in + ".sent"));
    }

    @Test
    void shouldBeDownWhileAnInputCannotBeBound() throws Exception {
        create(in + "2");

        start("plain", "spring.cloud.stream.bindings.@-in-0.destination=*");

        awaitDown("is in several streams");
    }

    @Test
    void shouldBeDownWhileItsListenerCannotConsume() throws Exception {
        create(out);
        start("plain");
        await().until(() -> consumer().getNumWaiting() > 0);

        streams.createConsumer(
                in, ConsumerConfiguration.builder().durable("other").build());
        streams.updateStream(
                StreamConfiguration.builder(streams.getStreamInfo(in).getConfiguration())
                        .maxConsumers(1)
                        .build());
        streams.deleteConsumer(in, in + "-app");
        awaitDown("maximum consumers");

        streams.deleteConsumer(in, "other");
        await().until(() -> health().getStatus().equals(Status.UP));
    }

    private List<String> startFailing(String property) throws Exception {
        publish("tea");
        return startWithDefaults(
                "failEightTimes",
                "spring.cloud.stream.default.consumer.back-off-initial-interval=1",
                "spring.cloud.stream.default.consumer.back-off-max-interval=1",
                property);
    }

    @Test
    void shouldRetryUntilAnOutageEnds() throws Exception {
        List<String> handled = startFailing("spring.cloud.stream.default.consumer.concurrency=1");

        await().until(() -> consumer().getAckFloor().getStreamSequence() == 1);
        assertThat(handled).hasSize(9);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bindings.@-in-0.consumer.max-attempts=3",
                "default.consumer.maxAttempts=3",
                "default.consumer.default-retryable=false"
            })
    void shouldKeepAndCountAMessageAfterTheChosenAttempts(String property) throws Exception {
        List<String> handled = startFailing("spring.cloud.stream." + property);

        await().untilAsserted(() ->
                assertThat(health().getDetails()).containsEntry("failed", Map.of("failEightTimes-in-0", 1L)));
        publish("marker");
        await().until(() -> handled.contains("marker"));

        assertThat(handled).hasSize(property.endsWith("=3") ? 4 : 2);
        assertThat(consumer().getAckFloor().getStreamSequence()).isZero();
        assertThat(health().getStatus()).isEqualTo(Status.UP);
    }

    @Test
    void shouldSkipAFailedMessageIfTheBindingWantsNoDeadLetters() throws Exception {
        List<String> handled = startFailing("spring.cloud.stream.nats.default.consumer.dead-letter-subject=none");

        await().until(() -> consumer().getAckFloor().getStreamSequence() == 1);
        assertThat(handled).hasSize(3);
    }

    @Test
    void shouldNotTakeASubscriberForTheMissingStreamOfAResult() throws Exception {
        start("plain", "nats.jetstream.publish-timeout=200ms", "nats.jetstream.delivery-timeout=200ms");
        streams.deleteStream(out);
        Subscription operator = other.jetStream().execute(connection -> connection.subscribe(out));

        publish("tea");

        assertThat(operator.nextMessage(LIMIT)).isNotNull();
        await().until(() -> consumer().getDelivered().getConsumerSequence() > 1);
        create(out);
        await().until(() -> count(out) > 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"reactive", "sink", "expanding"})
    void shouldNotBindAReactiveFunctionWithoutAnAckMode(String function) throws Exception {
        startWithDefaults(function);

        awaitDown("spring.cloud.stream.nats.bindings." + function + "-in-0.consumer.ack-mode");
        assertThat(streams.getConsumerNames(in)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.cloud.stream.nats.default.consumer.ack-mode=manual",
                "nats.jetstream.listener.ack-mode=auto",
                "spring.cloud.stream.nats.default.consumer.core=true"
            })
    void shouldBindAReactiveFunctionWhoseAcksAreChosen(String property) throws Exception {
        List<String> handled = startWithDefaults("reactive", property);

        await().until(() -> {
            publish("tea");
            return !handled.isEmpty();
        });
    }
}
