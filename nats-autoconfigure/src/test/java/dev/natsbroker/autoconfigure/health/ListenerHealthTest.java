package dev.natsbroker.autoconfigure.health;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.metrics.NatsMetricsAutoConfiguration;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.KeyValueListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.JetStreamListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.service.NatsEndpoint;
import dev.natsbroker.spring.service.NatsService;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import reactor.core.publisher.Mono;

/** The health is down, and says why, while a listener cannot consume. */
@Tag("full")
class ListenerHealthTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private final ApplicationContextRunner contextRunner = NATS.contextRunner(
                    NatsHealthContributorAutoConfiguration.class, NatsMetricsAutoConfiguration.class)
            .withBean(SimpleMeterRegistry.class);

    static class Early {
        @JetStreamListener(id = "billing", stream = "LATE", consumer = "billing")
        void bill(String order) {}

        @KeyValueListener(id = "settings", bucket = "late")
        void set(String value) {}
    }

    @NatsService(name = "prices", version = "1.0.0")
    static class Hanging {
        final CountDownLatch release = new CountDownLatch(1);

        @Subscribe(id = "core", value = "hang")
        void core(String text) throws InterruptedException {
            release.await();
        }

        @KeyValueListener(id = "kv", bucket = "hang")
        void change(String value) throws InterruptedException {
            release.await();
        }

        @NatsEndpoint(name = "quote", subject = "hang")
        void quote(String article) throws InterruptedException {
            release.await();
        }
    }

    static class Secret {
        @Subscribe(id = "alone", value = "secret.a")
        void alone(String text) {}

        @Subscribe(id = "grouped", value = "secret.b", queue = "workers")
        void grouped(String text) {}
    }

    private static Health health(ApplicationContext context) {
        return Objects.requireNonNull(
                context.getBean("natsHealthContributor", HealthIndicator.class).health());
    }

    private static void awaitDown(ApplicationContext context, String... reasons) {
        await().untilAsserted(() -> assertThat(
                        String.valueOf(health(context).getDetails().get("listeners")))
                .contains(reasons));
        assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
    }

    private static void awaitUp(ApplicationContext context) {
        await().untilAsserted(() -> assertThat(health(context).getStatus()).isEqualTo(Status.UP));
    }

    private static double gauge(ApplicationContext context, String name) {
        return context.getBean(MeterRegistry.class)
                .get(name)
                .tag("listener", "billing")
                .gauge()
                .value();
    }

    @Test
    void shouldBeDownUntilStreamAndBucketExist() {
        contextRunner.withBean(Early.class).run(context -> {
            awaitDown(context, "billing=Stream 'LATE' does not exist", "settings=", "'late'");
            assertThat(gauge(context, "nats.listener.lag")).isNaN();
            assertThat(gauge(context, "nats.listener.lag.age")).isNaN();

            context.getBean(NatsConnectionFactory.class)
                    .getConnection()
                    .jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("LATE")
                            .subjects("late")
                            .build());
            context.getBean(KeyValueOperations.class)
                    .createOrUpdate(KeyValueConfiguration.builder("late").build());
            awaitUp(context);

            context.getBean(NatsListenerEndpointRegistry.class).pause("billing");
            context.getBean(JetStreamOperations.class).publish("late", "tea");
            await().until(() ->
                    gauge(context, "nats.listener.lag") == 1 && gauge(context, "nats.listener.lag.age") > 0);
            awaitUp(context);
        });
    }

    static class Behind {
        @JetStreamListener(id = "billing", stream = "SMALL", consumer = "billing")
        void bill(String order) {}
    }

    @Test
    void shouldShowWhatAListenerHasMissedAndStayUp() {
        contextRunner
                .withBean(Behind.class)
                .withPropertyValues(
                        "nats.jetstream.streams.SMALL.subjects=small", "nats.jetstream.streams.SMALL.max-messages=1")
                .run(context -> {
                    await().until(() -> gauge(context, "nats.listener.missed") == 0);
                    assertThat(health(context).getDetails()).doesNotContainKey("missed");
                    context.getBean(NatsListenerEndpointRegistry.class).stop("billing");

                    for (int i = 0; i < 3; i++) {
                        context.getBean(JetStreamOperations.class).publish("small", "tea");
                    }
                    context.getBean(NatsConnectionFactory.class)
                            .getConnection()
                            .jetStreamManagement()
                            .purgeStream("SMALL");

                    await().untilAsserted(() -> assertThat(
                                    health(context).getDetails().get("missed"))
                            .hasToString("{billing={max_msgs=2}}"));
                    await().until(() -> gauge(context, "nats.listener.missed") == 2);
                    awaitUp(context);
                });
    }

    static class Failing {
        final AtomicInteger calls = new AtomicInteger();
        volatile boolean isDown = true;

        @JetStreamListener(
                id = "billing",
                stream = "${stream}",
                consumer = "billing",
                maxAckPending = "2",
                retryDelay = "1ms",
                retryMaxDelay = "10ms")
        Mono<Void> bill(String order) {
            calls.incrementAndGet();
            return isDown ? Mono.error(new IllegalStateException("down")) : Mono.empty();
        }
    }

    private ApplicationContextRunner failingOn(String stream) {
        return contextRunner
                .withBean(Failing.class)
                .withPropertyValues("stream=" + stream, "nats.jetstream.streams." + stream + ".subjects=" + stream);
    }

    @Test
    void shouldCountFailedMessagesAndBeDownOnlyWhileTheyStopTheConsumer() {
        failingOn("OUTAGE").run(context -> {
            JetStreamOperations jetStream = context.getBean(JetStreamOperations.class);
            jetStream.publish("OUTAGE", "tea");
            await().until(() -> context.getBean(Failing.class).calls.get() > 6);
            assertThat(health(context).getDetails().get("failed")).hasToString("{billing=1}");
            assertThat(health(context).getStatus()).isEqualTo(Status.UP);

            jetStream.publish("OUTAGE", "milk");
            jetStream.publish("OUTAGE", "sugar");
            awaitDown(context, "2 failed messages", "set a dead letter subject");

            context.getBean(Failing.class).isDown = false;
            awaitUp(context);
            assertThat(health(context).getDetails()).doesNotContainKey("failed");
        });
    }

    @Test
    void shouldTakeAPropertyThatRepeatsTheDefaultAsALimit() {
        failingOn("LIMITED")
                .withPropertyValues("nats.jetstream.listener.retry.max-attempts=5")
                .run(context -> {
                    context.getBean(JetStreamOperations.class).publish("LIMITED", "tea");

                    await().until(() -> health(context).getDetails().containsKey("failed"));
                    assertThat(context.getBean(NatsListenerContainerFactory.class)
                                    .getJetStream()
                                    .getRetry()
                                    .maxAttempts())
                            .isEqualTo(5);
                    assertThat(context.getBean(Failing.class).calls).hasValue(5);
                });
    }

    @Test
    void shouldBeDownWhileAMethodHangs() {
        contextRunner
                .withBean(Hanging.class)
                .withPropertyValues(
                        "nats.listener.hang-threshold=1ms", "nats.jetstream.key-value-buckets.hang.history=1")
                .run(context -> {
                    context.getBean(NatsOperations.class).publish("hang", "tea");
                    context.getBean(KeyValueOperations.class)
                            .bucket("hang", String.class)
                            .put("a", "tea");

                    awaitDown(
                            context,
                            "core=Its handler has not",
                            "kv=Its handler has not",
                            "Endpoint 'quote': Its handler has not");

                    context.getBean(Hanging.class).release.countDown();
                    awaitUp(context);
                });
    }

    @Test
    void shouldBeDownWithoutThePermissionToSubscribeOrPull(@TempDir Path store) throws Exception {
        PermissionOptions permissions = new PermissionOptions(
                SubjectRules.deny("$JS.API.CONSUMER.MSG.NEXT.>"), SubjectRules.deny("secret.>"), null);
        NatsBroker secured = NatsBroker.start(ClientFixture.options()
                .users(UserOptions.of("alice", "pw", permissions))
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(store))
                .build());
        JetStreamListenerEndpoint pulling = new JetStreamListenerEndpoint("pulling", "ORDERS", "pulling");
        pulling.setSettings(settings -> settings.pullExpires(Duration.ofSeconds(1)));
        pulling.setHandler((message, ack) -> {});
        try {
            ClientFixture.contextRunner(secured, NatsHealthContributorAutoConfiguration.class)
                    .withPropertyValues(
                            "nats.servers=nats://alice:pw@127.0.0.1:" + secured.port(),
                            "nats.jetstream.streams.ORDERS.subjects=orders")
                    .withBean(Secret.class)
                    .run(context -> {
                        context.getBean(NatsListenerEndpointRegistry.class)
                                .register(pulling, context.getBean(NatsListenerContainerFactory.class));

                        awaitDown(
                                context,
                                "alone=The server denies",
                                "grouped=The server denies",
                                "pulling=Its pull requests get no response");
                    });
        } finally {
            ClientFixture.stop(secured);
        }
    }
}
