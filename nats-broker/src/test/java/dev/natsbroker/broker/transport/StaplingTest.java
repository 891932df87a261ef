package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import javax.net.ssl.ExtendedSSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JDK's own stapling, in an application that has turned it on for the whole JVM. */
@Tag("full")
class StaplingTest {
    private final TestAuthority authority = new TestAuthority();

    @TempDir
    private Path folder;

    @BeforeEach
    void turnOn() {
        System.setProperty(Stapling.SWITCH, "true");
    }

    @AfterEach
    void turnOff() {
        System.clearProperty(Stapling.SWITCH);
        authority.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void shouldShowWhatTheAuthoritySays(String version) throws IOException {
        try (TlsServer server = TlsServer.start(authority.server(folder, false));
                TlsClient client = server.dial()) {
            client.readLine();
            client.startTls(authority.trustingClient(), "localhost", parameters -> {
                parameters.setEndpointIdentificationAlgorithm(null);
                parameters.setProtocols(new String[] {version});
            });

            assertThat(client.ping()).isEqualTo("PONG\r\n");
            List<byte[]> stapled = ((ExtendedSSLSession) client.session()).getStatusResponses();
            assertThat(stapled).isNotEmpty();
            assertThat(stapled.get(0)).isNotEmpty();
        }
    }

    @Test
    void shouldServeOthersWhileTheAuthorityThinks() throws IOException {
        CountDownLatch end = new CountDownLatch(1);
        authority.keepSilentUntil(end);
        try (TlsServer server = TlsServer.start(
                        authority.server(folder, false),
                        options -> options.allowNonTls(true).engine(engine -> engine.eventLoops(1)));
                TlsClient waiting = server.dial();
                TlsClient other = server.dial()) {
            // given
            waiting.readLine();
            CompletableFuture<String> answer = CompletableFuture.supplyAsync(() -> pingOverTls(waiting));
            Await.until("question to the authority", () -> authority.questions() > 0);

            // when
            other.readLine();
            assertThat(other.ping()).isEqualTo("PONG\r\n");

            // then
            end.countDown();
            assertThat(answer.join()).isEqualTo("PONG\r\n");
        }
    }

    private String pingOverTls(TlsClient client) {
        try {
            return client.startTls(
                            authority.trustingClient(),
                            "localhost",
                            parameters -> parameters.setEndpointIdentificationAlgorithm(null))
                    .ping();
        } catch (IOException e) {
            return e.toString();
        }
    }
}
