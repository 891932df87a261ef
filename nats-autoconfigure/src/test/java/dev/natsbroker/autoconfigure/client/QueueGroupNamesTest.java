package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.reactive.ReactiveNatsOperations;
import io.nats.client.Connection;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Groups that jnats refuses. The server permits each subject only in its group, and so proves the name on the wire. */
@Tag("full")
class QueueGroupNamesTest {
    private static final String CONFIGURATION = """
            jetstream { store_dir: '%s' }
            authorization { timeout: 60, users: [
              { user: shop, password: s3cret, permissions: { subscribe: ["core billing.v1", "flux Köln", "*.>"] } }
            ] }""";

    private NatsBroker broker;

    static class Listeners {
        private final CompletableFuture<String> pushed = new CompletableFuture<>();

        @Subscribe(subjects = "core", queue = "billing.v1")
        String echo(String text) {
            return text;
        }

        @JetStreamListener(stream = "S", consumer = "c", mode = DeliveryMode.PUSH, deliverGroup = "billing.v2")
        void on(String text) {
            pushed.complete(text);
        }
    }

    @BeforeEach
    void start(@TempDir Path store) {
        broker = NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(
                        CONFIGURATION.formatted(store), ClientFixture.options().build())
                .options());
    }

    @AfterEach
    void stop() throws InterruptedException {
        ClientFixture.stop(broker);
    }

    private ApplicationContextRunner application() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(NatsAutoConfiguration.class))
                .withPropertyValues(ClientFixture.properties(
                        "nats.servers=shop:s3cret@127.0.0.1:" + broker.port(),
                        "nats.request-timeout=" + LIMIT,
                        "nats.jetstream.streams.S.subjects=stored"))
                .withBean(Listeners.class);
    }

    @Test
    void shouldListenInAGroupWithADotAlsoAfterAReconnect() {
        application().run(context -> {
            NatsOperations nats = context.getBean(NatsOperations.class);
            Connection connection = context.getBean(Connection.class);
            assertThat(nats.request("core", "first", String.class)).isEqualTo("first");

            connection.forceReconnect();
            await().until(() -> connection.getStatistics().getReconnects() > 0);

            assertThat(nats.request("core", "second", String.class)).isEqualTo("second");
            context.getBean(JetStreamOperations.class).publish("stored", "third");
            assertThat(context.getBean(Listeners.class).pushed)
                    .succeedsWithin(LIMIT)
                    .isEqualTo("third");
        });
    }

    @Test
    void shouldSubscribeInAGroupBeyondAscii() {
        application().run(context -> {
            CompletableFuture<String> received = context.getBean(ReactiveNatsOperations.class)
                    .subscribe("flux", "Köln", String.class)
                    .next()
                    .toFuture();

            await().until(() -> {
                context.getBean(NatsOperations.class).publish("flux", "one");
                return received.isDone();
            });

            assertThat(received).isCompletedWithValue("one");
        });
    }
}
