package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What a server with a console does for its page. */
@SuppressWarnings("try") // closing a client of jnats can be interrupted
class ConsoleServicesTest {
    private static final String CONSOLE = "console { port: -1 }\n";
    private static final String LOGIN = "\"user\":\"a\",\"pass\":\"a\"";
    private static final String IDZ = "$SYS.CONSOLE.SERVER.PING.IDZ";
    private static final String REFUSED = "sign in to the system account";
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @AutoClose
    private EmbeddedServer server = EmbeddedServer.start(CONSOLE);

    private void restart(String conf) {
        server.close();
        server = EmbeddedServer.start(CONSOLE + conf);
    }

    private WebSocketClient atConsole(String... fields) {
        int port = Objects.requireNonNull(server.broker().consoleUri()).getPort();
        WebSocketClient client =
                WebSocketClient.send(port, WebSocketClient.upgrade(port).replace("GET / ", "GET /ws "));
        client.readInfo();
        return client.sendConnect(fields);
    }

    private static String ask(WebSocketClient client, String subject) {
        return client.send("SUB in 1\r\nPUB " + subject + " in 0\r\n\r\n")
                .expect("MSG in 1 ")
                .restOfFrame();
    }

    private Connection connect(String user) throws Exception {
        return Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + server.port())
                .userInfo(user, user)
                .connectionTimeout(LIMIT)
                .build());
    }

    private static JsonNode ask(Connection client, String subject, String body) throws InterruptedException {
        Message response = client.request(subject, body.getBytes(StandardCharsets.UTF_8), LIMIT);
        return JsonMapper.shared().readTree(Objects.requireNonNull(response).getData());
    }

    @Test
    void shouldShowAnOpenServerToItsConsoleOnly() throws Exception {
        try (WebSocketClient page = atConsole();
                Connection client = connect("a")) {
            assertThat(ask(page, IDZ)).contains("\"id\"").doesNotContain(REFUSED);
            assertThat(ask(client, IDZ, "").toString()).contains(REFUSED);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authorization { user: a, password: a }",
                "authorization { users: [ {user: a, password: a} ] }, no_auth_user: a",
                "accounts { A {} }",
                "websocket { listen: '127.0.0.1:-1', no_tls: true, authorization { user: a, password: a } }",
                "leafnodes { listen: '127.0.0.1:-1', authorization { user: l, password: l } }"
            })
    void shouldShowNoServerThatHasALoginOrAnAccount(String conf) {
        restart(conf);

        try (WebSocketClient page = atConsole(LOGIN)) {
            assertThat(ask(page, IDZ)).contains(REFUSED);
        }
    }

    @Test
    void shouldStopShowingTheServerWhenAReloadAddsALogin() {
        server.reload(CONSOLE + "authorization { user: a, password: a }");

        try (WebSocketClient page = atConsole(LOGIN)) {
            assertThat(ask(page, IDZ)).contains(REFUSED);
        }
    }

    @Test
    void shouldKeepAnHourOfHistoryForEachAccount(@TempDir Path store) throws Exception {
        restart("""
                jetstream { store_dir: '%s' }
                ping_interval: 24h
                accounts {
                  A { jetstream: enabled, users: [ {user: a, password: a} ] }
                  B { users: [ {user: b, password: b} ] }
                }""".formatted(store));
        String history = "$SYS.REQ.ACCOUNT.PING.HISTORY";
        String ofConsumer = "{\"stream\":\"S\",\"consumer\":\"C\"}";
        try (Connection owner = connect("a");
                Connection other = connect("b")) {
            ask(owner, history, ""); // the first sample precedes the stream
            ask(owner, "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
            ask(owner, "$JS.API.CONSUMER.CREATE.S.C", "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"C\"}}");

            for (int minutes : new int[] {1, 40, 40}) {
                ask(owner, "S", "");
                server.advance(Duration.ofMinutes(minutes));
                ask(owner, history, ""); // follows the sample
            }

            JsonNode samples = ask(owner, history, ofConsumer).at("/data/samples");
            assertThat(samples).extracting(sample -> sample.get(1).asLong()).containsExactly(2L, 3L);
            assertThat(samples.at("/1/0").asLong())
                    .isEqualTo(EmbeddedServer.START.plus(Duration.ofMinutes(81)).toEpochMilli());
            assertThat(ask(other, history, ofConsumer).path("data")).hasToString("{\"samples\":[]}");
        }
    }
}
