package dev.natsbroker.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.NatsOptionsCustomizer;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import io.nats.client.api.PublishAck;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;

/** An application that is up before its connection: what it does first finds its own listeners and streams. */
@Tag("full")
class LateConnectionTest {
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        private final CountDownLatch started = new CountDownLatch(1);
        private final CompletableFuture<String> reply = new CompletableFuture<>();
        private final CompletableFuture<PublishAck> ack = new CompletableFuture<>();

        @Bean
        Greeter greeter() {
            return new Greeter();
        }

        /** Connecting takes until the runners run. */
        @Bean
        NatsOptionsCustomizer late() {
            return (connection, options) -> awaitStarted();
        }

        private void awaitStarted() {
            try {
                started.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @EventListener
        void on(ApplicationStartedEvent event) {
            started.countDown();
        }

        @Bean
        ApplicationRunner caller(NatsOperations nats, JetStreamOperations jetStream) {
            return arguments -> {
                reply.complete(nats.request("late.greet", "world", String.class));
                ack.complete(jetStream.publish("late.stored", "x"));
            };
        }
    }

    static class Greeter {
        @Subscribe("late.greet")
        String greet(String name) {
            return "Hello, " + name;
        }
    }

    @Test
    void shouldFindItsOwnListenersAndStreams() {
        try (ConfigurableApplicationContext context = Applications.run(
                TestServer.shared(),
                Application.class,
                "nats.jetstream.provision-timeout=10ms",
                "nats.jetstream.streams.LATE.subjects=late.stored")) {
            Application application = context.getBean(Application.class);
            assertThat(application.reply).isCompletedWithValue("Hello, world");
            assertThat(application.ack.join().getStream()).isEqualTo("LATE");
        }
    }
}
