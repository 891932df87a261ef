package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ReservedPort;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Three servers of both kinds in one cluster, which they form from one seed. */
@WithNatsServer
@ParameterizedClass
@ValueSource(strings = {"go go ours", "ours go go", "go ours ours", "ours ours go"})
class MixedClusterTest {
    private static final String CONF = """
    server_name: S%d
    lame_duck_grace_period: "1s"
    lame_duck_duration: "30s"
    cluster { name: C, listen: "127.0.0.1:%d", routes: [%s] }
    leafnodes { listen: "127.0.0.1:-1" }
    system_account: SYS
    accounts {
      SYS { users: [{ user: sys, password: p }] }
      A { users: [{ user: a, password: p }], exports: [{ service: help }] }
      B { users: [{ user: b, password: p }], imports: [{ service: { account: A, subject: help } }] }
    }
    """;

    private final List<String> kinds;
    private final List<TestServer> servers = new ArrayList<>();
    private final List<Connection> clients = new ArrayList<>();
    private final ReservedPort seedPort = new ReservedPort();

    MixedClusterTest(String kinds) {
        this.kinds = List.of(kinds.split(" ", -1));
    }

    @BeforeEach
    void form() {
        for (int number = 0; number < kinds.size(); number++) {
            servers.add(start(number));
        }
    }

    private TestServer start(int number) {
        int clusterPort = number == 0 ? seedPort.number() : -1;
        String seed = number == 0 ? "" : "\"nats://127.0.0.1:" + servers.get(0).clusterPort() + '"';
        String text = String.format(Locale.ROOT, CONF, number, clusterPort, seed);
        return kinds.get(number).equals("ours") ? EmbeddedServer.startInRealTime(text) : ReferenceServer.start(text);
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Connection client : clients) {
            client.close();
        }
        servers.forEach(TestServer::close);
        seedPort.close();
    }

    private Connection connect(int number, String user) throws IOException, InterruptedException {
        Connection client = Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + servers.get(number).port())
                .userInfo(user, "p")
                .errorListener(new ErrorListener() {})
                .build());
        clients.add(client);
        return client;
    }

    /** Adds a member to the queue group of the service, which answers with the number of its first server. */
    private Connection serveAt(int number, String user) throws IOException, InterruptedException {
        Connection client = connect(number, user);
        client.createDispatcher(request -> client.publish(request.getReplyTo(), new byte[] {(byte) number}))
                .subscribe("help", "helpers");
        return client;
    }

    private static void awaitAnswerOf(int number, Connection requester) {
        Await.until(
                "an answer of member " + number + " at "
                        + requester.getServerInfo().getServerName(),
                () -> requester
                        .requestWithTimeout("help", null, Duration.ofSeconds(1))
                        .handle((answer, failure) -> failure == null && answer.getData()[0] == number)
                        .join());
    }

    @Test
    void shouldShareAnImportedServiceAmongMembersOnAllServers() throws Exception {
        for (int number = 0; number < servers.size(); number++) {
            serveAt(number, "a");
        }

        awaitAllMembersEverywhere("b");
    }

    private void awaitAllMembersEverywhere(String user) throws IOException, InterruptedException {
        for (int from = 0; from < servers.size(); from++) {
            Connection requester = connect(from, user);
            IntStream.range(0, servers.size()).forEach(member -> awaitAnswerOf(member, requester));
        }
    }

    /** The system account has connections of its own, which gossip has to name. */
    @Test
    void shouldReachAllServersInTheSystemAccount() throws Exception {
        for (int number = 0; number < servers.size(); number++) {
            serveAt(number, "sys");
        }

        awaitAllMembersEverywhere("sys");
    }

    @Test
    void shouldConnectAgainToASeedThatReturns() throws Exception {
        serveAt(1, "a");
        serveAt(2, "a");
        awaitAnswerOf(1, connect(2, "a"));

        servers.get(0).close();
        servers.set(0, start(0));

        awaitAnswerOf(1, connect(0, "a"));
        awaitAnswerOf(2, connect(0, "b"));
    }

    @Test
    void shouldTakeOverTheClientsOfALameDuck() throws Exception {
        Connection service = serveAt(2, "a");
        Connection requester = connect(0, "b");
        Await.until(
                "all servers known",
                () -> service.getServerInfo().getConnectURLs().size() == 3
                        && requester.getServerInfo().getConnectURLs().size() == 3);

        servers.get(2).enterLameDuckMode();

        assertThat(servers.get(2).awaitStopped(Await.LIMIT)).isTrue();
        awaitAnswerOf(2, requester);
        Await.until(
                "the lame duck forgotten",
                () -> requester.getServerInfo().getConnectURLs().size() == 2);
    }

    /** The leaf node is of the other kind than the one server that it knows. */
    @Test
    void shouldTakeOverTheLeafNodesOfALostServer() throws Exception {
        String text = "leafnodes { remotes: [{ url: \"nats://a:p@127.0.0.1:"
                + servers.get(2).leafNodePort() + "\" }] }";
        servers.add(kinds.get(2).equals("go") ? EmbeddedServer.startInRealTime(text) : ReferenceServer.start(text));
        serveAt(3, "a");
        awaitAnswerOf(3, connect(0, "a"));

        servers.remove(2).close();

        awaitAnswerOf(3, connect(1, "a"));
    }
}
