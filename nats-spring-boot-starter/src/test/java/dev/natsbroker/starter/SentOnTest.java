package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.handler.annotation.SendTo;

/** A message is acknowledged only when its result or dead letter has arrived where it is meant to. Somebody always subscribes to look. */
@EmbeddedOnly
@Tag("full")
@SuppressWarnings({"try", "NullAway.Init"})
class SentOnTest {
    private static final String CONF = """
            jetstream { store_dir: "%s" }
            accounts {
              SHOP { jetstream: enabled, imports: [{service: {account: BANK, subject: "out.bank"}}], users: [
                {user: shop, password: p}
                {user: unlisting, password: p, permissions: {publish: {deny: "$JS.API.STREAM.NAMES"}}}
                {user: mute, password: p, permissions: {publish: {deny: "out.>"}}}
              ] }
              BANK { jetstream: enabled, exports: [{service: "out.bank"}], users: [{user: bank, password: p}] }
            }
            """;

    private static final String CORE_RESULTS = "nats.jetstream.listeners.worker.core-results=";

    private final List<String> seen = new CopyOnWriteArrayList<>();
    private NatsBroker broker;
    private Connection operator;
    private JetStreamManagement streams;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @JetStreamListener(
                id = "worker",
                stream = "JOBS",
                consumer = "worker",
                subjects = "jobs.{kind}",
                maxAttempts = "1",
                deadLetter = "dead.jobs")
        @SendTo("out.{kind}")
        String on(String job) {
            if (job.startsWith("bad")) {
                throw new IllegalStateException("bad");
            }
            return job;
        }
    }

    @BeforeEach
    void startBroker(@TempDir Path folder) throws Exception {
        BrokerOptions base = BrokerOptions.builder().host("127.0.0.1").port(0).build();
        broker = NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(CONF.formatted(folder), base)
                .options());
        operator = Nats.connect(urlOf("shop"));
        operator.createDispatcher(message -> seen.add(message.getSubject()))
                .subscribe("out.>")
                .subscribe("dead.>");
        streams = operator.jetStreamManagement();
        streams.addStream(
                stream("JOBS").retentionPolicy(RetentionPolicy.WorkQueue).build());
    }

    @AfterEach
    void stopBroker() throws InterruptedException {
        operator.close();
        broker.close();
    }

    private String urlOf(String user) {
        return "nats://" + user + ":p@127.0.0.1:" + broker.port();
    }

    private static StreamConfiguration.Builder stream(String name) {
        return StreamConfiguration.builder()
                .name(name)
                .subjects(name.toLowerCase(Locale.ROOT) + ".>")
                .storageType(StorageType.Memory);
    }

    private ApplicationContextRunner application(String user, String... properties) {
        return new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withPropertyValues(Wait.PROPERTIES.toArray(String[]::new))
                .withPropertyValues("nats.servers=" + urlOf(user), "nats.outbox.enabled=false")
                .withPropertyValues(properties);
    }

    private void publish(String kind, String job) throws Exception {
        operator.jetStream().publish("jobs." + kind, job.getBytes(UTF_8));
    }

    private long countIn(String stream) throws Exception {
        return streams.getStreamInfo(stream).getStreamState().getMsgCount();
    }

    private void awaitDone() {
        await().until(() -> countIn("JOBS") == 0);
    }

    private static @Nullable String problemOf(ApplicationContext context) {
        return context.getBean(NatsListenerEndpointRegistry.class)
                .getContainer("worker")
                .getProblem();
    }

    private void assertWaits(ApplicationContext context, String subject) throws Exception {
        await().until(() -> countIn("JOBS") == 0 || problemOf(context) != null);
        assertThat(countIn("JOBS")).isOne();
        assertThat(problemOf(context)).contains(subject);
    }

    private void assertEndsIn(String stream, ApplicationContext context) throws Exception {
        streams.addStream(stream(stream).build());
        awaitDone();
        assertThat(countIn(stream)).isOne();
        assertThat(problemOf(context)).isNull();
    }

    @Test
    void shouldKeepAFailedJobUntilAStreamHasItsDeadLetter() {
        application("shop").run(context -> {
            publish("a", "bad");

            assertWaits(context, "dead.jobs");
            assertEndsIn("DEAD", context);
        });
    }

    @Test
    void shouldReportThatTheServerHoldsADeadLetterWhoseStreamIsGone() throws Exception {
        streams.addStream(stream("DEAD").build());
        application("shop").run(context -> {
            streams.deleteStream("DEAD");
            publish("a", "bad");

            assertWaits(context, "dead.jobs");
            streams.addStream(stream("DEAD").build());

            awaitDone();
            assertThat(countIn("DEAD")).isOne();
            await().until(() -> problemOf(context) == null);
        });
    }

    @ParameterizedTest
    @CsvSource({"good, out.a, ''", "good, out.a, ok", "bad, dead.jobs, ''"})
    void shouldNotTakeTheReplyOfASubscriberForThatOfAStream(String job, String subject, String reply) {
        operator.createDispatcher(message -> operator.publish(message.getReplyTo(), reply.getBytes(UTF_8)))
                .subscribe(subject);
        application("shop", "nats.jetstream.provision=none", "nats.jetstream.streams.OUT.subjects=out.>")
                .run(context -> {
                    publish("a", job);

                    assertWaits(context, subject);
                });
    }

    @Test
    void shouldWaitForTheDeclaredStreamOfAResult() {
        application("shop", "nats.jetstream.provision=none", "nats.jetstream.streams.OUT.subjects=out.>")
                .run(context -> {
                    publish("a", "good");

                    assertWaits(context, "out.a");
                    assertEndsIn("OUT", context);
                });
    }

    @Test
    void shouldWaitForAStreamThatAnotherApplicationHasYetToCreate() {
        application("shop", CORE_RESULTS + "out.other").run(context -> {
            publish("a", "good");

            assertWaits(context, "coreResults");
            assertEndsIn("OUT", context);
        });
    }

    @Test
    void shouldWaitForAStreamThatHasStoredEarlierResults() throws Exception {
        streams.addStream(stream("OUT").build());
        application("shop").run(context -> {
            publish("a", "good");
            awaitDone();

            streams.deleteStream("OUT");
            publish("b", "good");

            assertWaits(context, "out.b");
            assertEndsIn("OUT", context);
        });
    }

    @Test
    void shouldSendResultsToSubscribersBesideThoseForAStream() throws Exception {
        streams.addStream(stream("OUT").subjects("out.stored").build());
        application("shop", CORE_RESULTS + "out.a,out.b").run(context -> {
            publish("a", "good");
            publish("stored", "good");
            publish("b", "good");

            awaitDone();
            await().until(() -> seen.contains("out.b"));
            assertThat(seen).containsExactly("out.a", "out.stored", "out.b");
            assertThat(countIn("OUT")).isOne();
        });
    }

    @Test
    void shouldHeedTheRefusalOfAStreamInAnotherAccount() throws Exception {
        try (Connection bank = Nats.connect(urlOf("bank"))) {
            bank.jetStreamManagement()
                    .addStream(stream("OUT")
                            .maxMessages(1)
                            .discardPolicy(DiscardPolicy.New)
                            .build());
            bank.jetStream().publish("out.bank", new byte[1]);
            application("shop").run(context -> {
                publish("bank", "good");

                assertWaits(context, "out.bank");
                bank.jetStreamManagement().purgeStream("OUT");
                awaitDone();
                assertThat(bank.jetStreamManagement().getMessage("OUT", 2).getData())
                        .asString(UTF_8)
                        .isEqualTo("good");
            });
        }
    }

    @Test
    void shouldSendResultsToSubscribersBesideThoseForAStreamOfAnotherAccount() throws Exception {
        try (Connection bank = Nats.connect(urlOf("bank"))) {
            bank.jetStreamManagement().addStream(stream("OUT").build());
            application("shop", CORE_RESULTS + "out.a").run(context -> {
                publish("bank", "good");
                publish("a", "good");

                await().until(() -> countIn("JOBS") == 0 || problemOf(context) != null);
                assertThat(countIn("JOBS")).isZero();
            });
        }
    }

    @Test
    void shouldKeepAJobWhoseResultForSubscribersIsDenied() {
        application("mute", CORE_RESULTS + "out.>").run(context -> {
            publish("a", "good");

            assertWaits(context, "out.a");
        });
    }

    @Test
    void shouldNeedNoPermissionToListStreams() throws Exception {
        streams.addStream(stream("OUT").build());
        streams.addStream(stream("DEAD").maximumMessageSize(4_000).build());
        application("unlisting").run(context -> {
            publish("a", "good");
            publish("a", "bad" + "x".repeat(5_000));

            awaitDone();
            assertThat(countIn("OUT")).isOne();
            assertThat(countIn("DEAD")).isGreaterThan(1);
        });
    }
}
