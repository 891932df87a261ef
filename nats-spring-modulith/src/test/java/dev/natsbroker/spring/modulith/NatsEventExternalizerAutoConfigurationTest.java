package dev.natsbroker.spring.modulith;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.modulith.events.Externalized;
import org.springframework.modulith.events.config.EventExternalizationAutoConfiguration;
import org.springframework.modulith.events.support.EventExternalizerModuleListener;
import org.springframework.modulith.events.support.OutboxEventExternalizer;
import tools.jackson.databind.json.JsonMapper;

@EmbeddedNats
class NatsEventExternalizerAutoConfigurationTest {

    private static final String OUTBOX_MODE = "spring.modulith.events.externalization.mode=outbox";
    private static final PayloadConverters CONVERTERS =
            new PayloadConverters(List.of(), List.of(new JacksonConverter(JsonMapper.shared())));

    @Externalized("orders.boxed")
    record Boxed(String id) {}

    @AutoConfigurationPackage
    static class Application {}

    /** The connection of a test, if it needs one. */
    private record Fixed(@Nullable Connection connection) implements NatsConnectionFactory {
        @Override
        public String getName() {
            return "default";
        }

        @Override
        public Connection getConnection() {
            return Objects.requireNonNull(connection);
        }

        @Override
        public CompletableFuture<Connection> whenConnected() {
            return CompletableFuture.completedFuture(getConnection());
        }

        @Override
        public @Nullable Connection getConnectionIfPresent() {
            return connection;
        }
    }

    private static ApplicationContextRunner application(@Nullable Connection connection) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        EventExternalizationAutoConfiguration.class, NatsEventExternalizerAutoConfiguration.class))
                .withUserConfiguration(Application.class)
                .withPropertyValues("nats.outbox.enabled=false")
                .withBean(
                        JetStreamOperations.class,
                        () -> new JetStreamTemplate(new Fixed(connection), CONVERTERS, LIMIT, SendObservations.NONE));
    }

    @Test
    void shouldListenToEventsByDefault() {
        application(null)
                .run(context -> assertThat(context)
                        .hasSingleBean(EventExternalizerModuleListener.class)
                        .doesNotHaveBean(OutboxEventExternalizer.class));
    }

    @Test
    void shouldNotStartWithoutARegistry() {
        application(null)
                .withPropertyValues("nats.outbox.enabled=")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("has no registry of publications", "nats.outbox.enabled=false"));
    }

    @Test
    void shouldDoNothingWhenDisabled() {
        application(null)
                .withPropertyValues("spring.modulith.events.externalization.enabled=false")
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .doesNotHaveBean(EventExternalizerModuleListener.class)
                        .doesNotHaveBean(OutboxEventExternalizer.class));
    }

    record Handler(OutboxEventExternalizer externalizer) {}

    record ProvidedHandler(ObjectProvider<OutboxEventExternalizer> externalizer) {}

    @Lazy
    static class LazyHandler {
        @Bean
        Consumer<Object> handler(OutboxEventExternalizer externalizer) {
            return externalizer::externalizeBlocking;
        }
    }

    @Test
    void shouldStartInOutboxModeWithAHandlerThatGetsTheExternalizerLater() {
        for (Class<?> handler : List.of(ProvidedHandler.class, LazyHandler.class)) {
            application(null)
                    .withPropertyValues(OUTBOX_MODE)
                    .withUserConfiguration(handler)
                    .run(context -> assertThat(context).hasNotFailed());
        }
    }

    @Test
    void shouldNotStartInOutboxModeWithoutAHandler() {
        application(null)
                .withPropertyValues(OUTBOX_MODE)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(OUTBOX_MODE, "OutboxEventExternalizer", "externalizeBlocking"));
    }

    @Test
    void shouldPublishWhatAnOutboxGives(NatsBroker broker, NatsAssertions nats) throws Exception {
        Connection connection = Nats.connect(Options.builder()
                .server(broker.clientUri().toString())
                .connectionTimeout(LIMIT)
                .build());
        try {
            connection
                    .jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("ORDERS")
                            .subjects("orders.>")
                            .storageType(StorageType.Memory)
                            .build());
            application(connection)
                    .withPropertyValues(OUTBOX_MODE)
                    .withBean(Handler.class)
                    .run(context -> {
                        assertThat(context).doesNotHaveBean(EventExternalizerModuleListener.class);
                        context.getBean(Handler.class).externalizer().externalizeBlocking(new Boxed("1"));
                    });
        } finally {
            connection.close();
        }
        nats.published("orders.boxed").hasCount(1);
    }
}
