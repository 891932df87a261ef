package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.conformance.RawClient;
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
import org.junit.jupiter.api.Test;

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

    private static HttpResponse<String> health(NatsBroker broker) throws IOException, InterruptedException {
        int port = Objects.requireNonNull(broker.view().monitorAddress()).getPort();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/healthz"))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
