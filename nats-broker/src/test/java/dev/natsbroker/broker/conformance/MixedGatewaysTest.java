package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster of our servers and one of nats-servers, with gateways between them. */
@WithNatsServer
@ParameterizedClass
@ValueSource(booleans = {true, false})
class MixedGatewaysTest {
    private static final String CONF = """
            lame_duck_grace_period: "1s"
            lame_duck_duration: "30s"
            cluster { name: %1$s, listen: "127.0.0.1:-1", routes: [%2$s] }
            gateway { name: %1$s, listen: "127.0.0.1:%3$d", gateways: [%4$s] }
            accounts {
              A { users: [{ user: a, password: p }], exports: [{ service: help }, { stream: news }] }
              B {
                users: [{ user: b, password: p }]
                imports: [{ service: { account: A, subject: help } }, { stream: { account: A, subject: news } }]
              }
            }
            """;

    private final boolean isEastOurs;
    private final List<TestServer> servers = new ArrayList<>();
    private final List<Connection> clients = new ArrayList<>();
    private final TestServer east;
    private final TestServer west;

    MixedGatewaysTest(boolean isEastOurs) {
        this.isEastOurs = isEastOurs;
        east = start(isEastOurs, "east", "", -1, "");
        west = start(
                !isEastOurs, "west", "", -1, "{ name: east, url: \"nats://127.0.0.1:" + east.gatewayPort() + "\" }");
    }

    private TestServer start(boolean isOurs, String cluster, String routes, int port, String gateways) {
        String text = String.format(Locale.ROOT, CONF, cluster, routes, port, gateways);
        TestServer server = isOurs ? EmbeddedServer.startInRealTime(text) : ReferenceServer.start(text);
        servers.add(server);
        return server;
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Connection client : clients) {
            client.close();
        }
        servers.forEach(TestServer::close);
    }

    private Connection connect(TestServer server, String user) throws IOException, InterruptedException {
        Connection client = Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + server.port())
                .userInfo(user, "p")
                .errorListener(new ErrorListener() {})
                .build());
        clients.add(client);
        return client;
    }

    private Connection serveAt(TestServer server) throws IOException, InterruptedException {
        Connection client = connect(server, "a");
        client.createDispatcher(request -> client.publish(request.getReplyTo(), new byte[1]))
                .subscribe("help", "helpers");
        return client;
    }

    private static void awaitAnswer(Connection requester) {
        Await.until(
                "an answer",
                () -> requester
                        .requestWithTimeout("help", null, Duration.ofSeconds(1))
                        .handle((answer, failure) -> failure == null)
                        .join());
    }

    @Test
    void shouldImportAServiceOfTheOtherCluster() throws Exception {
        serveAt(east);

        awaitAnswer(connect(west, "b"));
    }

    @Test
    void shouldImportAStreamOfTheOtherCluster() {
        try (RawClient publisher = east.connect("\"user\":\"a\",\"pass\":\"p\"").answeringPings();
                RawClient reader = west.connect("\"user\":\"b\",\"pass\":\"p\"").answeringPings()) {
            reader.send("SUB news 1\r\n");
            Await.until("news", () -> {
                publisher.send("PUB news 0\r\n\r\nPING\r\n").readUntil("PONG");
                return reader.send("PING\r\n").readUntil("PONG").contains("MSG news");
            });

            publisher.send("PUB news 4\r\nonce\r\nPUB news 4\r\nlast\r\n");

            assertThat(reader.readUntil("last")).containsOnlyOnce("once");
        }
    }

    @Test
    void shouldConnectAgainToAClusterThatReturns() throws Exception {
        serveAt(west);
        awaitAnswer(connect(east, "b"));
        int port = east.gatewayPort();

        servers.remove(0).close();

        awaitAnswer(connect(start(isEastOurs, "east", "", port, ""), "b"));
    }

    @Test
    void shouldGoOverToTheNeighbourOfALameDuck() throws Exception {
        Connection service = serveAt(east);
        Connection requester = connect(west, "b");
        awaitAnswer(requester);
        start(isEastOurs, "east", "\"nats://127.0.0.1:" + east.clusterPort() + '"', -1, "");
        Await.until(
                "the neighbour known",
                () -> service.getServerInfo().getConnectURLs().size() == 2);

        east.enterLameDuckMode();

        assertThat(east.awaitStopped(Await.LIMIT)).isTrue();
        awaitAnswer(requester);
    }
}
