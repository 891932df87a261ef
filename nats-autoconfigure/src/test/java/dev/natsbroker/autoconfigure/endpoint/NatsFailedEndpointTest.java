package dev.natsbroker.autoconfigure.endpoint;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.client.ApplicationPermissions;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.health.NatsHealthContributorAutoConfiguration;
import dev.natsbroker.autoconfigure.metrics.NatsMetricsAutoConfiguration;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.listener.jetstream.failed.ListenerRedrive;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nats.client.NUID;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.annotation.ReflectiveRuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementContextAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.http.codec.autoconfigure.CodecsAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.webflux.autoconfigure.HttpHandlerAutoConfiguration;
import org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.test.web.reactive.server.WebTestClient;

@Tag("full")
class NatsFailedEndpointTest {
    private static final String EXPOSED = "management.endpoints.web.exposure.include=*";
    private static final String WRITABLE = "management.endpoint.natsfailed.access=UNRESTRICTED";
    private static final String SKIP_ALL = "{'action':'skip','all':true}";

    @TempDir
    Path store;

    private final Billing billing = new Billing();

    static class Billing {
        final List<String> done = new CopyOnWriteArrayList<>();
        volatile boolean isDown = true;

        @JetStreamListener(id = "billing.on", stream = "ORDERS", consumer = "billing", maxAttempts = "1")
        void on(String order) {
            if (isDown) {
                throw new IllegalStateException("No bill", new IOException("Refused by https://shop:secret@bank"));
            }
            done.add(order);
        }
    }

    private NatsBroker server(String permissions) {
        String configuration = """
                listen: "127.0.0.1:-1"
                jetstream { store_dir: '%s' }
                authorization { timeout: 60, users: [ { user: shop, password: secret, %s } ] }
                """.formatted(store.resolve(NUID.nextGlobal()), permissions);
        return NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(configuration, BrokerOptions.defaults())
                .options());
    }

    private ReactiveWebApplicationContextRunner application(NatsBroker server, String... properties) {
        return new ReactiveWebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        JacksonAutoConfiguration.class,
                        CodecsAutoConfiguration.class,
                        WebFluxAutoConfiguration.class,
                        HttpHandlerAutoConfiguration.class,
                        EndpointAutoConfiguration.class,
                        WebEndpointAutoConfiguration.class,
                        ManagementContextAutoConfiguration.class,
                        NatsAutoConfiguration.class,
                        NatsHealthContributorAutoConfiguration.class,
                        NatsMetricsAutoConfiguration.class,
                        NatsFailedEndpointAutoConfiguration.class))
                .withBean(Billing.class, () -> billing)
                .withBean(SimpleMeterRegistry.class)
                .withPropertyValues(ClientFixture.properties(server))
                .withPropertyValues(
                        "nats.username=shop",
                        "nats.password=secret",
                        "nats.jetstream.streams.ORDERS.subjects=orders",
                        "nats.jetstream.streams.DEAD.subjects=dead.>")
                .withPropertyValues(properties);
    }

    private String printedPermissions(String... properties) {
        StringBuilder printed = new StringBuilder();
        try (NatsBroker server = server("")) {
            application(server, properties)
                    .run(context -> printed.append(context.getBean(ApplicationPermissions.class)
                            .of(context.getBean(NatsConnectionFactory.class))
                            .toConfiguration()));
        }
        return printed.toString();
    }

    private static void failOnAnOrder(ApplicationContext context) {
        context.getBean(JetStreamOperations.class).publish("orders", "tea");
        await().until(() -> kept(context) == 1);
    }

    private static double kept(ApplicationContext context) {
        return context.getBean(MeterRegistry.class)
                .get("nats.listener.kept")
                .gauge()
                .value();
    }

    private static Health health(ApplicationContext context) {
        return context.getBean("natsHealthContributor", HealthIndicator.class).health();
    }

    private static WebTestClient client(ApplicationContext context) {
        return WebTestClient.bindToApplicationContext(context)
                .configureClient()
                .responseTimeout(LIMIT)
                .baseUrl("/actuator/natsfailed/")
                .build();
    }

    private static @Nullable String get(ApplicationContext context, String path, int status) {
        return bodyOf(client(context).get().uri(path).exchange(), status);
    }

    private static @Nullable String post(ApplicationContext context, String json, int status) {
        return bodyOf(
                client(context)
                        .post()
                        .uri("billing.on")
                        .contentType(MediaType.APPLICATION_JSON)
                        .bodyValue(json.replace('\'', '"'))
                        .exchange(),
                status);
    }

    private static @Nullable String bodyOf(WebTestClient.ResponseSpec response, int status) {
        return response.expectStatus()
                .isEqualTo(status)
                .expectBody(String.class)
                .returnResult()
                .getResponseBody();
    }

    @Test
    void shouldOnlyListUnlessItsAccessIsSet() {
        try (NatsBroker server = server("")) {
            application(server).run(context -> assertThat(context).doesNotHaveBean(NatsFailedEndpoint.class));
            application(server, EXPOSED).run(context -> {
                failOnAnOrder(context);

                post(context, SKIP_ALL, 405);

                assertThat(get(context, "billing.on", 200))
                        .contains("\"count\":1", "\"sequence\":1", "\"state\":\"exhausted\"", "\"warnings\":[]")
                        .contains("\"rootCause\":\"java.io.IOException: Refused by")
                        .doesNotContain("secret", "tea");
                assertThat(get(context, "billing.on?limit=0", 200)).contains("\"count\":1", "\"messages\":[]");
            });
        }
    }

    @Test
    void shouldSayWhatIsWrongWithARequest() {
        try (NatsBroker server = server("")) {
            application(server, EXPOSED, WRITABLE, "nats.jetstream.streams.ORDERS.retention=workqueue")
                    .run(context -> {
                        failOnAnOrder(context);

                        assertThat(get(context, "nobody", 404)).contains("[billing.on]");
                        assertThat(get(context, "billing.on?limit=-1", 400)).contains("0 or more");
                        assertThat(post(context, "{'action':'drop'}", 400)).contains("'drop'", "dead-letter");
                        assertThat(post(context, "{'action':'skip','seq':1}", 400))
                                .contains("neither");
                        assertThat(post(context, "{'action':'skip','sequence':0}", 400))
                                .contains("at least 1");
                        assertThat(post(context, "{'action':'retry','sequence':7}", 400))
                                .contains("sequence 7");
                        assertThat(post(context, "{'action':'redrive'}", 400)).contains("no dead letter subject");
                        assertThat(post(context, SKIP_ALL, 400)).contains("deletes the message");
                        assertThat(kept(context)).isOne();

                        post(context, "{'action':'skip','sequence':1,'delete':true}", 200);
                        assertThat(kept(context)).isZero();
                    });
        }
    }

    @Test
    void shouldWorkOnAnotherInstanceWithThePrintedPermissions() {
        String more = "publish: [\n'dead.>', '$BROKER.API.REDRIVE.*.DEAD'";
        try (NatsBroker server = server(printedPermissions(EXPOSED).replace("publish: [", more))) {
            application(server, EXPOSED).run(failing -> {
                failOnAnOrder(failing);
                application(server, EXPOSED, WRITABLE).run(asked -> {
                    String subject = "'subject':'dead.{stream}.{consumer}'";

                    assertThat(post(asked, "{'action':'dead-letter','all':true," + subject + "}", 200))
                            .contains("\"count\":1", "\"warnings\":[]");
                    await().until(() -> kept(failing) == 0);
                    billing.isDown = false;
                    assertThat(post(asked, "{'action':'redrive','stream':'DEAD'," + subject + "}", 200))
                            .contains("\"filter\":\"dead.ORDERS.billing\"");

                    await().until(() -> billing.done.contains("tea"));
                    assertThat(String.valueOf(health(asked).getDetails().get("denied")))
                            .doesNotContain("failed", "PENDING", "GET");
                });
            });
        }
    }

    @Test
    void shouldWorkOnItsOwnInstanceWithoutNewPermissions() {
        try (NatsBroker server = server(printedPermissions())) {
            application(server, EXPOSED, WRITABLE).run(context -> {
                failOnAnOrder(context);
                billing.isDown = false;

                assertThat(post(context, "{'action':'retry','all':true}", 200))
                        .contains("\"count\":1", "subscribe to $JS.ACK.ORDERS.billing.failed.*", "CONSUMER.PENDING");

                await().until(() -> billing.done.contains("tea"));
                assertThat(health(context).getStatus()).isEqualTo(Status.UP);
            });
        }
    }

    @Test
    void shouldHaveHintsForItsResponses() {
        RuntimeHints hints = new RuntimeHints();

        new ReflectiveRuntimeHintsRegistrar().registerRuntimeHints(hints, NatsFailedEndpoint.class);

        assertThat(List.of(
                        NatsFailedEndpoint.MessageDescriptor.class,
                        NatsFailedEndpoint.ErrorDescriptor.class,
                        ListenerRedrive.class))
                .allMatch(
                        type -> RuntimeHintsPredicates.reflection().onType(type).test(hints));
    }
}
