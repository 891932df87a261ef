package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.transport.ChannelInterceptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An {@link OutOfMemoryError} hits one connection, and says something about the server. */
class OutOfMemoryHealthTest {
    private final ManualClock clock = new ManualClock(Instant.parse("2026-01-02T03:04:05Z"));

    @Test
    void shouldNotBeWellForSomeTimeAfterMemoryRanOut() throws Exception {
        // given
        ChannelInterceptor failing =
                (channel, client) -> channel.pipeline().fireExceptionCaught(new OutOfMemoryError("Java heap space"));
        NatsBroker broker = NatsBroker.builder()
                .options(BrokerOptions.builder()
                        .host("127.0.0.1")
                        .port(0)
                        .monitor(monitor -> monitor.httpPort(-1))
                        .build())
                .clock(clock)
                .intercept(failing)
                .start();
        try {
            HttpResponse<String> before = health(broker);

            // when
            try (Socket client = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
                client.getInputStream().readAllBytes(); // until the server closes it
            }
            HttpResponse<String> after = health(broker);
            clock.advance(Duration.ofMinutes(6));
            HttpResponse<String> later = health(broker);

            // then
            assertThat(before.statusCode()).isEqualTo(200);
            assertThat(after.statusCode()).isEqualTo(503);
            assertThat(after.body()).contains("memory ran out at 2026-01-02T03:04:05Z (Java heap space)");
            assertThat(later.statusCode()).isEqualTo(200);
        } finally {
            broker.stop();
        }
    }

    @Test
    void shouldLearnOfAnErrorThatIsCaughtWhileAMessageIsStaged() throws Exception {
        NatsBroker broker = NatsBroker.builder()
                .options(BrokerOptions.builder()
                        .host("127.0.0.1")
                        .port(0)
                        .monitor(monitor -> monitor.httpPort(-1))
                        .build())
                .start();
        try (RawClient client = RawClient.connect(broker.port()).expectSilenceUntilPong()) {
            broker.view().clients().open().iterator().next().link().outOfMemory(new OutOfMemoryError("Direct buffer"));

            client.readUntilClosed();
            assertThat(health(broker).body()).contains("memory ran out", "Direct buffer");
        } finally {
            broker.stop();
        }
    }

    static Stream<Named<BiConsumer<LoopContext, Runnable>>> waysToRunATask() {
        return Stream.of(
                Named.of("execute", LoopContext::execute),
                Named.of("tryExecute", LoopContext::tryExecute),
                Named.of("executeNext", LoopContext::executeNext),
                Named.of("schedule", (loop, task) -> loop.schedule(task, 1, TimeUnit.NANOSECONDS)),
                Named.of(
                        "a timer",
                        (loop, task) -> loop.execute(() -> loop.timers().after(0, task))));
    }

    @ParameterizedTest
    @MethodSource("waysToRunATask")
    void shouldLearnOfAnErrorInATaskOfAnEventLoop(BiConsumer<LoopContext, Runnable> way) throws Exception {
        NatsBroker broker = NatsBroker.start(BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .monitor(monitor -> monitor.httpPort(-1))
                .build());
        try {
            LoopContext loop = broker.view().loops().get(0);
            CompletableFuture<Boolean> ended = new CompletableFuture<>();

            way.accept(loop, () -> {
                loop.execute(() -> ended.complete(true));
                throw new OutOfMemoryError("in a task");
            });

            assertThat(ended).succeedsWithin(Await.LIMIT);
            assertThat(health(broker).body()).contains("memory ran out", "in a task");
        } finally {
            broker.stop();
        }
    }

    private static HttpResponse<String> health(NatsBroker broker) throws IOException, InterruptedException {
        int port = Objects.requireNonNull(broker.view().monitorAddress()).getPort();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/healthz"))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
