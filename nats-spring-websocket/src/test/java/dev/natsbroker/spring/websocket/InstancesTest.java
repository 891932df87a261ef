package dev.natsbroker.spring.websocket;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.natsbroker.starter.NodeScript;
import dev.natsbroker.test.NatsBrokerExtension;
import dev.natsbroker.test.NatsFault;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.stomp.StompFrameHandler;
import org.springframework.messaging.simp.stomp.StompHeaders;
import org.springframework.messaging.simp.stomp.StompSession;
import org.springframework.messaging.simp.stomp.StompSessionHandlerAdapter;
import org.springframework.messaging.simp.user.SimpUserRegistry;
import org.springframework.web.socket.WebSocketHttpHeaders;
import org.springframework.web.socket.client.standard.StandardWebSocketClient;
import org.springframework.web.socket.messaging.WebSocketStompClient;

/** Two instances on different servers of a cluster. {@code -Dnatsbroker.test.server=URL,URL} names other servers for them. */
@Tag("full")
@Tag("node-scripts")
class InstancesTest {

    private static final @Nullable String GIVEN_SERVERS = System.getProperty("natsbroker.test.server");

    @RegisterExtension
    static final NatsBrokerExtension nats =
            NatsBrokerExtension.builder().config("max_payload: 64KB").servers(2).build();

    private static ConfigurableApplicationContext first;
    private static ConfigurableApplicationContext second;

    private final List<StompSession> browsers = new ArrayList<>();

    @BeforeAll
    static void startInstances() {
        first = start("nats.servers=" + server(1), "chat.preserve-receive-order=true");
        second = start("nats.servers=" + server(2));
        awaitEachOther();
    }

    @AfterAll
    static void stopInstances() {
        Stream.of(first, second).filter(Objects::nonNull).forEach(ConfigurableApplicationContext::close);
    }

    @AfterEach
    void closeBrowsers() {
        browsers.stream().filter(StompSession::isConnected).forEach(StompSession::disconnect);
        await().until(() -> users(first).getUserCount() + users(second).getUserCount() == 0);
    }

    @Test
    void shouldGiveBrowsersTheSameFramesAsOneInstanceWithTheSimpleBroker() throws Exception {
        String expected;
        try (ConfigurableApplicationContext alone = start("nats.enabled=false")) {
            expected = NodeScript.run("browsers.mjs", url(alone), url(alone));
        }

        String frames = NodeScript.run("browsers.mjs", url(first), url(second));

        assertThat(frames).contains("# odd destinations").isEqualTo(expected);
    }

    @Test
    void shouldDeliverLocallyWhileNatsIsDownAndCatchUpOnUsersAfterwards() throws Exception {
        assumeTrue(GIVEN_SERVERS == null, "Faults need the embedded servers");
        BlockingQueue<String> here = new LinkedBlockingQueue<>();
        BlockingQueue<String> there = new LinkedBlockingQueue<>();
        browse(first, "ann", "/topic/news", here::add);
        NatsFault outage = nats.faults().refuseConnections();
        nats.faults().disconnectAll();
        await().until(() -> health(first).getStatus().equals(Status.DOWN)
                && health(second).getStatus().equals(Status.DOWN));

        browse(second, "bob", "/topic/later", there::add);
        template(first).convertAndSend("/topic/news", "during");

        assertThat(here.poll(LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("during");
        assertThat(health(first).getDetails()).containsEntry("problem", "NATS connection 'default' is not established");
        assertThat(users(first).getUser("bob")).isNull();

        outage.release();
        await().until(() -> users(first).getUser("bob") != null);
        awaitDelivery(first, "/topic/later", there);
        assertThat(health(first).getStatus()).isEqualTo(Status.UP);
    }

    @Test
    void shouldServeOtherBrowsersWhileOneDoesNotRead() throws Exception {
        CompletableFuture<Void> reading = new CompletableFuture<>();
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        browse(second, "slow", "/topic/flood", body -> reading.join());
        browse(second, "fast", "/topic/news", received::add);
        try {
            for (int i = 0; i < 3000; i++) {
                template(first).convertAndSend("/topic/flood", "x".repeat(4000));
            }
            template(first).convertAndSend("/topic/news", "after");

            assertThat(received.poll(LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("after");
        } finally {
            // Spring may have closed its session, so it is not disconnected like the others.
            reading.complete(null);
            StompSession slow = browsers.remove(0);
            await().ignoreExceptions().until(() -> disconnect(slow));
        }
    }

    @Test
    void shouldForgetTheUsersOfAnInstanceThatStopsAndLearnThemWhenItStarts() throws Exception {
        browse(first, "ann", "/topic/news", body -> {});
        browse(second, "bob", "/topic/news", body -> {});
        await().until(() -> users(first).getUserCount() == 2);

        second.getBean(StompBridge.class).stop();
        await().until(() -> users(first).getUser("bob") == null);
        assertThat(users(second).getUser("ann")).isNull();

        second.getBean(StompBridge.class).start();
        await().until(() -> users(first).getUser("bob") != null && users(second).getUser("ann") != null);
    }

    private static boolean disconnect(StompSession browser) {
        if (browser.isConnected()) {
            browser.disconnect();
        }
        return true;
    }

    /** After a reconnect, nothing tells when the other server knows of a subscription again. */
    private static void awaitDelivery(ApplicationContext from, String destination, BlockingQueue<String> received) {
        await().until(() -> {
            template(from).convertAndSend(destination, "again");
            return !received.isEmpty();
        });
    }

    private void browse(ApplicationContext instance, String login, String destination, Consumer<String> bodies)
            throws Exception {
        StompHeaders headers = new StompHeaders();
        headers.setLogin(login);
        StompSession browser = new WebSocketStompClient(new StandardWebSocketClient())
                .connectAsync(url(instance), new WebSocketHttpHeaders(), headers, new StompSessionHandlerAdapter() {})
                .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        browsers.add(browser);
        browser.subscribe(destination, new Bodies(bodies));
        CompletableFuture<String> subscribed = new CompletableFuture<>();
        browser.subscribe("/app/session", new Bodies(subscribed::complete));
        subscribed.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private record Bodies(Consumer<String> consumer) implements StompFrameHandler {
        @Override
        public Type getPayloadType(StompHeaders headers) {
            return byte[].class;
        }

        @Override
        public void handleFrame(StompHeaders headers, @Nullable Object payload) {
            consumer.accept(new String((byte[]) Objects.requireNonNull(payload), UTF_8));
        }
    }

    private static ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(ChatApplication.class)
                .properties("spring.application.name=chat", "server.address=127.0.0.1", "server.port=0")
                .properties("spring.main.banner-mode=off", "server.shutdown=immediate", "nats.connect-timeout=" + LIMIT)
                .properties(properties)
                .run();
    }

    private static void awaitEachOther() {
        await().until(() -> Stream.of(first, second)
                .allMatch(
                        instance -> Objects.equals(health(instance).getDetails().get("otherInstances"), 1)));
    }

    private static String server(int number) {
        return GIVEN_SERVERS == null
                ? nats.faults().server(number).clientUri().toString()
                : GIVEN_SERVERS.split(",", -1)[number - 1];
    }

    private static String url(ApplicationContext instance) {
        return "ws://127.0.0.1:" + instance.getEnvironment().getProperty("local.server.port") + "/chat";
    }

    private static Health health(ApplicationContext instance) {
        return Objects.requireNonNull(instance.getBean("natsStompHealthIndicator", HealthIndicator.class)
                .health());
    }

    private static SimpUserRegistry users(ApplicationContext instance) {
        return instance.getBean(SimpUserRegistry.class);
    }

    private static SimpMessagingTemplate template(ApplicationContext instance) {
        return instance.getBean(SimpMessagingTemplate.class);
    }
}
