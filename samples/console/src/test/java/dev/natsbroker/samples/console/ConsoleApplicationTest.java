package dev.natsbroker.samples.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.InputStream;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(properties = "console.port=0")
@DirtiesContext
@Tag("full")
class ConsoleApplicationTest {
    /** Catches a hang, and leaves a busy machine all the time that it needs. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Servers servers;

    @AutoClose
    private final Connection nats;

    @Autowired
    ConsoleApplicationTest(Servers servers) throws Exception {
        this.servers = servers;
        this.nats = Nats.connect(Options.builder()
                .server(servers.clientUri("east-1").toString())
                .userInfo("app", "app")
                .connectionTimeout(LIMIT)
                .build());
    }

    @Test
    void shouldServeTheConsole() throws Exception {
        try (InputStream config =
                servers.consoleUri().resolve("config.json").toURL().openStream()) {
            assertThat(config).asString(UTF_8).startsWith("{");
        }
    }

    @Test
    void shouldHaveTrafficOverTheGatewayAndFromTheLeafNode() throws Exception {
        assertThat(nats.subscribe("views.*").nextMessage(LIMIT)).isNotNull();
        assertThat(nats.subscribe("shelf.*").nextMessage(LIMIT)).isNotNull();
    }

    @Test
    void shouldHaveDeadLetters() throws Exception {
        Message letter = nats.jetStream().subscribe("dead.>").nextMessage(LIMIT);

        assertThat(letter.getHeaders().getFirst("Nats-Dead-Letter-Message")).isEqualTo("The card has expired");
    }
}
