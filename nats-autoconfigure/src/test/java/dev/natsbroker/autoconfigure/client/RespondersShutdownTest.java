package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.service.NatsEndpoint;
import dev.natsbroker.spring.service.NatsService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.web.server.GracefulShutdownCallback;
import org.springframework.boot.web.server.GracefulShutdownResult;
import org.springframework.boot.web.server.WebServer;
import org.springframework.boot.web.server.reactive.ReactiveWebServerFactory;
import org.springframework.boot.web.server.reactive.context.AnnotationConfigReactiveWebServerApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.http.server.reactive.HttpHandler;

/** Spring Boot's own shutdown of a web server, whose requests in progress end when the test says so. */
@Tag("full")
class RespondersShutdownTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private final DrainingServer server = new DrainingServer();

    private final ReactiveWebApplicationContextRunner contextRunner = new ReactiveWebApplicationContextRunner(
                    AnnotationConfigReactiveWebServerApplicationContext::new)
            .withConfiguration(AutoConfigurations.of(NatsAutoConfiguration.class))
            .withPropertyValues(ClientFixture.properties(NATS.broker()))
            .withPropertyValues("nats.jetstream.streams.JOBS.subjects=jobs")
            .withBean(ReactiveWebServerFactory.class, () -> handler -> server)
            .withBean(HttpHandler.class, () -> (request, response) -> response.setComplete())
            .withBean(Listeners.class)
            .withBean(Prices.class);

    private static List<String> runningKinds(NatsListenerEndpointRegistry registry) {
        return registry.getContainers().stream()
                .filter(NatsListenerContainer::isRunning)
                .map(NatsListenerContainer::getKind)
                .toList();
    }

    private static NatsListenerEndpointRegistry registryOf(ApplicationContext context) {
        return context.getBean(NatsListenerEndpointRegistry.class);
    }

    @Test
    void shouldAnswerUntilTheWebServerHasDrained() {
        contextRunner.run(context -> {
            NatsListenerEndpointRegistry registry = registryOf(context);
            NatsTemplate nats = context.getBean(NatsTemplate.class);

            CompletableFuture<?> closed = CompletableFuture.runAsync(context::close);
            await().until(server.draining::isDone);

            try {
                assertThat(runningKinds(registry)).containsExactlyInAnyOrder("core", "service");
                assertThat(nats.request("quote", "", String.class)).isEqualTo("42");
                assertThat(nats.request("price", "", String.class)).isEqualTo("7");
            } finally {
                server.drained.complete(true);
            }
            closed.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(runningKinds(registry)).isEmpty();
        });
    }

    @Test
    void shouldStopAllListenersBeforeABeanWithALowerPhase() {
        server.drained.complete(true);
        Resource resource = new Resource();

        contextRunner.withBean(Resource.class, () -> resource).run(context -> {
            NatsListenerEndpointRegistry registry = registryOf(context);
            List<List<String>> seen = new CopyOnWriteArrayList<>();
            resource.onStop = () -> seen.add(runningKinds(registry));

            context.close();

            assertThat(seen).containsExactly(List.of());
        });
    }

    @Test
    void shouldStopAllListenersWhenTheApplicationStopsTheRegistry() {
        server.drained.complete(true);

        contextRunner.run(context -> {
            CompletableFuture<Boolean> stopped = new CompletableFuture<>();

            registryOf(context).stop(() -> stopped.complete(true));

            await().until(stopped::isDone);
            assertThat(runningKinds(registryOf(context))).isEmpty();
        });
    }

    static class Listeners {
        @Subscribe("quote")
        String quote() {
            return "42";
        }

        @JetStreamListener(stream = "JOBS", consumer = "worker")
        void work() {}
    }

    @NatsService(name = "prices", version = "1.0.0")
    static class Prices {
        @NatsEndpoint
        String price() {
            return "7";
        }
    }

    static final class Resource implements SmartLifecycle {
        volatile Runnable onStop = () -> {};
        private volatile boolean isRunning;

        @Override
        public void start() {
            isRunning = true;
        }

        @Override
        public void stop() {
            isRunning = false;
            onStop.run();
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }

        @Override
        public int getPhase() {
            return NatsListenerContainer.PHASE - 1;
        }
    }

    private static final class DrainingServer implements WebServer {
        final CompletableFuture<Boolean> draining = new CompletableFuture<>();
        final CompletableFuture<Boolean> drained = new CompletableFuture<>();

        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public int getPort() {
            return 0;
        }

        @Override
        public void shutDownGracefully(GracefulShutdownCallback callback) {
            draining.complete(true);
            drained.join();
            callback.shutdownComplete(GracefulShutdownResult.IDLE);
        }
    }
}
