package dev.natsbroker.spring.websocket;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.test.NatsBrokerExtension;
import dev.natsbroker.test.NatsFault;
import io.nats.client.Connection;
import io.nats.client.Nats;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.config.MessageBrokerRegistry;
import org.springframework.messaging.simp.user.MultiServerUserRegistry;
import org.springframework.messaging.simp.user.SimpUserRegistry;
import org.springframework.web.socket.config.annotation.EnableWebSocketMessageBroker;
import org.springframework.web.socket.config.annotation.StompEndpointRegistry;
import org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer;
import org.springframework.web.socket.messaging.DefaultSimpUserRegistry;

@Tag("full")
class NatsWebSocketAutoConfigurationTest {

    @RegisterExtension
    static final NatsBrokerExtension nats = NatsBrokerExtension.builder().build();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    NatsAutoConfiguration.class,
                    NatsWebSocketAutoConfiguration.class,
                    NatsWebSocketHealthAutoConfiguration.class))
            .withPropertyValues(
                    "nats.servers=" + nats.broker().clientUri(), "nats.connect-timeout=" + LIMIT, "nats.startup=wait");

    private final ApplicationContextRunner chat =
            runner.withUserConfiguration(SimpleBroker.class).withPropertyValues("spring.application.name=chat");

    @Test
    void shouldDoNothingWithoutWebSocketMessaging() {
        runner.run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(StompBridge.class));
    }

    @Test
    void shouldDoNothingIfDisabled() {
        chat.withPropertyValues("nats.stomp.enabled=false")
                .run(context -> assertThat(context)
                        .doesNotHaveBean(StompBridge.class)
                        .hasSingleBean(DefaultSimpUserRegistry.class));
    }

    @Test
    void shouldLeaveARelayAlone() {
        runner.withUserConfiguration(Relay.class).run(context -> {
            assertThat(context.getBeansOfType(StompBridge.class)).isEmpty();
            assertThat(context.getBeansOfType(HealthIndicator.class)).isEmpty();
            assertThat(context.getBean(SimpUserRegistry.class)).isInstanceOf(MultiServerUserRegistry.class);
        });
    }

    @Test
    void shouldStartWithoutTheHealthModule() {
        chat.withClassLoader(new FilteredClassLoader(ConditionalOnEnabledHealthIndicator.class))
                .run(context -> assertThat(context)
                        .hasSingleBean(StompBridge.class)
                        .doesNotHaveBean("natsStompHealthIndicator"));
    }

    @Test
    void shouldRefuseToStartWithoutAName() {
        runner.withUserConfiguration(SimpleBroker.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("set spring.application.name"));
    }

    @Test
    void shouldPublishBelowTheGivenPrefix() throws Exception {
        Connection observer = Nats.connect(io.nats.client.Options.builder()
                .server(nats.broker().clientUri().toString())
                .connectionTimeout(LIMIT)
                .build());
        try {
            io.nats.client.Subscription subscription = observer.subscribe("web.shop.BROKER.>");
            observer.flush(LIMIT);
            chat.withPropertyValues("nats.stomp.subject-prefix=web.shop").run(context -> {
                context.getBean(SimpMessagingTemplate.class).convertAndSend("/app/private", "no");
                context.getBean(SimpMessagingTemplate.class).convertAndSend("/topic/a.>", "yes");

                assertThat(subscription.nextMessage(LIMIT).getSubject()).isEqualTo("web.shop.BROKER.topic.a%2E%3E");
            });
        } finally {
            observer.close();
        }
    }

    @Test
    void shouldCountAMessageThatExceedsTheBuffer() {
        chat.withPropertyValues("nats.stomp.buffer-size=4KB").run(context -> {
            context.getBean(SimpMessagingTemplate.class).convertAndSend("/topic/a", "x".repeat(5000));

            assertThat(health(context).getDetails()).containsEntry("unsent", 1L);
        });
    }

    @Test
    void shouldBeDownIfTheServerDeniesTheSubscription() {
        nats.faults().refuseSubscribe("stomp.>");

        chat.run(context -> await().untilAsserted(
                        () -> assertThat(health(context).getDetails().get("problem"))
                                .asString()
                                .contains("denies its subscription to 'stomp.chat.>'")));
    }

    @Test
    void shouldStartWhileNatsIsDownAndSubscribeLater() {
        NatsFault outage = nats.faults().refuseConnections();

        chat.withPropertyValues("nats.startup=background").run(context -> {
            assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
            outage.release();
            await().until(() -> health(context).getStatus().equals(Status.UP));
        });
    }

    private static Health health(ApplicationContext context) {
        return Objects.requireNonNull(context.getBean(HealthIndicator.class).health());
    }

    @Configuration(proxyBeanMethods = false)
    @EnableWebSocketMessageBroker
    static class SimpleBroker implements WebSocketMessageBrokerConfigurer {
        @Override
        public void registerStompEndpoints(StompEndpointRegistry registry) {
            registry.addEndpoint("/chat");
        }

        @Override
        public void configureMessageBroker(MessageBrokerRegistry registry) {
            registry.enableSimpleBroker("/topic");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableWebSocketMessageBroker
    static class Relay extends SimpleBroker {
        @Override
        public void configureMessageBroker(MessageBrokerRegistry registry) {
            registry.enableStompBrokerRelay("/topic")
                    .setUserRegistryBroadcast("/topic/users")
                    .setAutoStartup(false);
        }
    }
}
