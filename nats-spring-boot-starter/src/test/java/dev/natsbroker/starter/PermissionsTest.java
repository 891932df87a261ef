package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.ApplicationPermissions;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.health.NatsHealthContributorAutoConfiguration;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.annotation.JetStreamHandler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.KeyValueListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.lock.NatsLockRegistry;
import dev.natsbroker.spring.object.ObjectStoreOperations;
import dev.natsbroker.spring.service.NatsEndpoint;
import dev.natsbroker.spring.service.NatsService;
import io.nats.client.Connection;
import io.nats.client.NUID;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.messaging.handler.annotation.SendTo;

/** The printed permissions suffice for what the tutorial does not use. */
@EmbeddedOnly
@Tag("full")
class PermissionsTest {
    private final ManualScheduler time = new ManualScheduler();

    @TempDir
    Path store;

    @NatsService(name = "prices", version = "1.0.0")
    static class Shop {
        final Set<String> calls = ConcurrentHashMap.newKeySet();

        @Autowired
        NatsLockRegistry locks;

        @JetStreamListener(
                stream = "ORDERS",
                consumer = "billing",
                subjects = {"orders.{id}", "orders.{id}.again"})
        @SendTo("invoices.{id}")
        String bill(String order) {
            return order;
        }

        @JetStreamListener(
                stream = "INVOICES",
                consumer = "mail",
                mode = DeliveryMode.PUSH,
                maxDeliver = "1",
                deadLetter = "dead.{subject}")
        void mail(String invoice) {
            throw new IllegalStateException("No address");
        }

        @JetStreamListener(
                stream = "DEAD",
                subjects = {"dead.invoices.*", "dead.orders.*"},
                mode = DeliveryMode.ORDERED)
        void dead(String invoice) {
            calls.add("dead");
        }

        @KeyValueListener(bucket = "stock")
        void stock(String count) {
            calls.add("stock");
        }

        @Subscribe("invoices.{id}")
        void watch(String invoice) {
            calls.add("core");
        }

        @NatsEndpoint(subject = "price")
        String price(String article) {
            return "3";
        }
    }

    static class Billing {
        @JetStreamListener(stream = "INVOICES", consumer = "billing", deadLetter = "dead.billing")
        void bill(String invoice) {}
    }

    private NatsBroker server(String permissions) {
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("""
                listen: "127.0.0.1:-1"
                jetstream { store_dir: '%s', domain: hub }
                authorization { users: [ { user: shop, password: secret, %s }, { user: operator, password: secret } ] }
                """.formatted(store.resolve(NUID.nextGlobal()), permissions), BrokerOptions.defaults())
                .options();
        return NatsBroker.start(options);
    }

    private ApplicationContextRunner application(Class<?> listeners) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        NatsAutoConfiguration.class, NatsHealthContributorAutoConfiguration.class))
                .withBean(listeners)
                .withInitializer(new Wait.Timeouts())
                .withPropertyValues(
                        "nats.username=shop",
                        "nats.password=secret",
                        "nats.inbox-prefix=shop-inbox",
                        "nats.jetstream.streams.INVOICES.subjects=invoices.*",
                        "nats.jetstream.streams.DEAD.subjects=dead.>");
    }

    /** Runs an application for its permissions, and then on a new server with those. */
    private void runRestricted(
            ApplicationContextRunner application,
            UnaryOperator<String> change,
            ContextConsumer<ApplicationContext> test) {
        StringBuilder printed = new StringBuilder();
        run(
                application,
                "",
                context -> printed.append(context.getBean(ApplicationPermissions.class)
                        .of(context.getBean(NatsConnectionFactory.class))
                        .toConfiguration()));
        run(application, change.apply(printed.toString()), test);
    }

    private void run(
            ApplicationContextRunner application, String permissions, ContextConsumer<ApplicationContext> test) {
        try (NatsBroker server = server(permissions)) {
            application.withPropertyValues("nats.servers=" + server.clientUri()).run(test);
        }
    }

    private static Health health(ApplicationContext context) {
        return context.getBean("natsHealthContributor", HealthIndicator.class).health();
    }

    static class Stock {
        @KeyValueListener(id = "stock", bucket = "stock")
        void stock(String count) {}
    }

    @Test
    void shouldWatchWithoutThePermissionToRemoveConsumers() throws Exception {
        try (NatsBroker server = server("permissions { publish { deny: '$JS.API.CONSUMER.DELETE.>' } }")) {
            application(Stock.class)
                    .withPropertyValues(
                            "nats.servers=" + server.clientUri(),
                            "nats.jetstream.key-value-buckets.stock.history=1",
                            "nats.jetstream.key-value-buckets.prices.history=1")
                    .run(context -> {
                        Connection connection = context.getBean(Connection.class);
                        var stock = context.getBean(KeyValueOperations.class).bucket("stock", String.class);
                        await().until(() -> !connection
                                .jetStreamManagement()
                                .getConsumerNames("KV_stock")
                                .isEmpty());
                        context.getBean(NatsListenerEndpointRegistry.class)
                                .getContainers()
                                .forEach(listener -> listener.stop());
                        connection.flush(LIMIT);
                        assertThat(connection.getLastError()).isNullOrEmpty();

                        var prices = context.getBean(KeyValueOperations.class).bucket("prices", String.class);
                        for (int n = 0; n < 6; n++) {
                            (n % 2 == 0 ? stock : prices)
                                    .watch(List.of(">"), entry -> {})
                                    .close();
                            connection.flush(LIMIT);
                        }

                        await().until(() -> health(context).getDetails().containsKey("denied"));
                        assertThat(connection.getStatistics().getErrs())
                                .as("one for each bucket")
                                .isEqualTo(2);
                        assertThat(health(context).getDetails()).doesNotContainKey("permissions");
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nats.jetstream.domain=hub", "nats.jetstream.listener.provision=update"})
    void shouldBeDeniedNothing(String property) {
        ApplicationContextRunner shop = application(Shop.class)
                .withPropertyValues(
                        property,
                        "nats.jetstream.provision=update",
                        "nats.jetstream.streams.ORDERS.subjects=orders.>",
                        "nats.jetstream.streams.ORDERS.partitions=2",
                        "nats.jetstream.key-value-buckets.stock.history=1",
                        "nats.jetstream.object-store-buckets.files.description=Files");

        runRestricted(shop, UnaryOperator.identity(), context -> {
            context.getBean(JetStreamOperations.class).publish("orders.1", "tea");
            var stock = context.getBean(KeyValueOperations.class).bucket("stock", String.class);
            stock.put("tea", "1");
            stock.get("tea");
            var files = context.getBean(Connection.class).objectStore("files");
            files.put("list", new byte[300_000]);
            files.get("list", OutputStream.nullOutputStream());
            assertThat(context.getBean(ObjectStoreOperations.class)
                            .bucket("files")
                            .get("list")
                            .getContentAsByteArray())
                    .hasSize(300_000);
            files.delete("list");
            context.getBean(Shop.class).locks.obtain("tea").acquire(LIMIT).close();

            await().untilAsserted(() -> assertThat(context.getBean(Shop.class).calls)
                    .as("%s", health(context))
                    .containsOnly("dead", "stock", "core"));
            assertThat(health(context).getDetails()).doesNotContainKeys("permissions", "denied", "listeners");
        });
    }

    @Test
    void shouldBeDownOnlyWhileSomethingEssentialIsDenied() {
        runRestricted(
                application(Billing.class).withBean(ManualScheduler.class, () -> time),
                printed -> printed.replaceFirst(".*JS\\.ACK.*", ""),
                context -> {
                    context.getBean(Connection.class).publish("elsewhere", new byte[0]);
                    await().until(() -> String.valueOf(
                                    health(context).getDetails().get("denied"))
                            .contains("elsewhere"));
                    assertThat(health(context).getStatus()).isEqualTo(Status.UP);

                    context.getBean(Connection.class).jetStream().publish("invoices.1", new byte[1]);
                    await().until(() -> health(context).getStatus().equals(Status.DOWN));
                    assertThat(health(context).getDetails().get("permissions"))
                            .asString()
                            .contains("may not publish to $JS.ACK.INVOICES.billing.>");

                    time.advance(Duration.ofMinutes(2));
                    await().until(() -> health(context).getStatus().equals(Status.UP));
                });
    }

    @JetStreamListener(stream = "INVOICES", consumer = "billing")
    static class Methods {
        @JetStreamHandler(subjects = "invoices.*")
        void bill(String invoice) {}
    }

    @Test
    void shouldBeUpIfItMayNotRecordItsMethodsInADeclaredConsumer() {
        String declared = "nats.jetstream.streams.INVOICES.consumers.billing.description=Billing";
        String denying = "permissions: {publish: {deny: \"$JS.API.CONSUMER.CREATE.>\"}}";
        try (NatsBroker server = server(denying)) {
            String[] properties = {declared, "nats.servers=" + server.clientUri()};
            application(Object.class)
                    .withPropertyValues(properties)
                    .withPropertyValues("nats.username=operator")
                    .run(context -> assertThat(context).hasNotFailed());

            application(Methods.class).withPropertyValues(properties).run(context -> {
                assertThat(health(context).getStatus())
                        .as("%s", health(context))
                        .isEqualTo(Status.UP);
                assertThat(health(context).getDetails()).containsKey("denied");
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"create, shop-inbox.>", "none, shop-inbox.*.*"})
    void shouldBeUpAsASenderThatMayOnlyPublish(String provision, String inboxes) {
        try (NatsBroker server = server("permissions: {publish: 'invoices.*', subscribe: '" + inboxes + "'}")) {
            ApplicationContextRunner sender =
                    application(Object.class).withPropertyValues("nats.servers=" + server.clientUri());
            sender.withPropertyValues("nats.username=operator")
                    .run(context -> assertThat(context).hasNotFailed());

            TestPropertyValues own = TestPropertyValues.of(
                    "nats.jetstream.provision=" + provision, "nats.jetstream.provision-timeout=100ms");
            sender.withInitializer(context -> own.applyTo(context.getEnvironment(), TestPropertyValues.Type.MAP, "own"))
                    .run(context -> {
                        context.getBean(JetStreamOperations.class).publish("invoices.1", "tea");
                        context.getBean(JetStreamOperations.class)
                                .publishAsync("invoices.1", "tea")
                                .join();

                        assertThat(health(context).getStatus())
                                .as("%s", health(context))
                                .isEqualTo(Status.UP);
                    });
        }
    }
}
