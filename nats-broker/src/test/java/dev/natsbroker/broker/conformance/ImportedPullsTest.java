package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pull that another server has imported from another account ends with its worker. */
@Tag("full")
class ImportedPullsTest {
    private static final String ACCOUNTS = """
            accounts {
              OWN { jetstream: enabled, users: [{ user: own, password: p }]
                exports: [{ service: "$JS.API.CONSUMER.MSG.NEXT.>", response_type: stream }, { service: "$JS.ACK.>", response_type: stream }] }
              GUEST { users: [{ user: guest, password: p }], exports: [{ service: next, response_type: stream }]
                imports: [{ service: { account: OWN, subject: "$JS.API.CONSUMER.MSG.NEXT.S.C" }, to: next }, { service: { account: OWN, subject: "$JS.ACK.>" } }] }
              THIRD { users: [{ user: third, password: p }], imports: [{ service: { account: GUEST, subject: next } }] }
            }
            no_auth_user: own
            """;
    private static final String ROUTES = "cluster { name: C1, listen: '127.0.0.1:-1', pool_size: -1, routes: [%s] }\n";
    private static final String LEAF_NODES = "leafnodes { listen: '127.0.0.1:-1' }\n";
    private static final String CLAIM =
            "NATS/1.0\r\nNats-Request-Info: {\"acc\":\"GUEST\",\"reply\":\"inbox\"}\r\n\r\n";
    private static final String PULL_SIZES = CLAIM.length() + " " + (CLAIM.length() + 1) + "\r\n" + CLAIM + "5\r\n";

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    private Path store;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "route, guest, false",
        "route, guest, true",
        "route, third, false",
        "gateway, guest, false",
        "leaf, guest, false",
        "none, third, false"
    })
    void shouldLeaveNewMessagesToTheNextWorker(String link, String user, boolean isWithAck) {
        TestServer home = keep(EmbeddedServer.startInRealTime(jetStream()
                + switch (link) {
                    case "gateway" -> ROUTES.formatted("") + "gateway { name: C1, listen: '127.0.0.1:-1' }";
                    case "none" -> "";
                    default -> ROUTES.formatted("");
                }));
        JetStreamWire js = createConsumer(home);
        JetStreamWire worker = keep(new JetStreamWire(serverOfWorker(link, home).port(), user, "p"));
        js.publish("S.a", "first");
        int probe = worker.listen("probe");
        Await.until("the way there and back", () -> {
            worker.raw("PUB next probe 1\r\n{\r\n"); // malformed, so that it takes no message
            return worker.hasCome(probe);
        });
        JetStreamWire.Message first = worker.ask("next", "1");
        assertThat(first.payload()).isEqualTo("first");
        int sid = isWithAck ? worker.request(first.reply(), "+NXT 5") : worker.request("next", "5");
        Await.until("the pull", () -> waiting(js) == 1);
        js.publish("S.a", "alive");
        assertThat(worker.next(sid).payload()).isEqualTo("alive");

        worker.close();

        Await.until("the end of the pull", () -> waiting(js) == 0);
        js.publish("S.a", "job");
        assertThat(js.fetch("S", "C").payload()).isEqualTo("job");
    }

    @Test
    void shouldNoticeInterestThatArrivesAfterThePull() {
        TestServer home = keep(EmbeddedServer.start(jetStream() + ROUTES.formatted("")));
        JetStreamWire js = createConsumer(home);
        RoutePeer route = keep(RoutePeer.join(home, "R"));
        route.send("RS+ OWN _R_.abcdef.>\r\nHMSG OWN $JS.API.CONSUMER.MSG.NEXT.S.C _R_.abcdef.ghijkl " + PULL_SIZES)
                .sync();
        Await.until("the pull, which is kept without known interest", () -> waiting(js) == 1);

        route.send("RS+ GUEST inbox\r\n").sync();
        home.advance(Duration.ofMillis(100));
        js.api("STREAM.INFO.S", "");
        route.send("RS- GUEST inbox\r\n").sync();

        assertThat(waiting(js)).isZero();
    }

    /** The end of its pull would tell a leaf node that a subscription of another account has ended. */
    @Test
    void shouldNotWatchTheAccountThatALeafNodeNames() {
        TestServer home = keep(EmbeddedServer.start(jetStream() + LEAF_NODES));
        JetStreamWire js = createConsumer(home);
        JetStreamWire guest = keep(new JetStreamWire(home.port(), "guest", "p"));
        int sid = guest.listen("inbox");
        keep(LeafPeer.join(home, "L", ",\"user\":\"own\",\"pass\":\"p\""))
                .send("LS+ _R_.abcdef.>\r\nHMSG $JS.API.CONSUMER.MSG.NEXT.S.C _R_.abcdef.ghijkl " + PULL_SIZES)
                .sync();
        Await.until("the pull", () -> waiting(js) == 1);

        guest.unlisten(sid);

        assertThat(waiting(js)).isOne();
    }

    private TestServer serverOfWorker(String link, TestServer home) {
        if (link.equals("none")) {
            return home;
        }
        String conf = link.equals("gateway")
                ? "gateway { name: C2, listen: '127.0.0.1:-1', gateways: [{ name: C1, url: 'nats://127.0.0.1:%d' }] }\n"
                        .formatted(home.gatewayPort())
                : ROUTES.formatted("'nats://127.0.0.1:" + home.clusterPort() + "'");
        TestServer importer =
                keep(EmbeddedServer.startInRealTime(ACCOUNTS + conf + (link.equals("leaf") ? LEAF_NODES : "")));
        return link.equals("leaf")
                ? keep(EmbeddedServer.startInRealTime("leafnodes { remotes: [{ url: 'nats://guest:p@127.0.0.1:%d' }] }"
                        .formatted(importer.leafNodePort())))
                : importer;
    }

    /** Without a server name it is not clustered, and needs no election. */
    private String jetStream() {
        return "jetstream { store_dir: '" + store + "' }\n" + ACCOUNTS;
    }

    private JetStreamWire createConsumer(TestServer home) {
        JetStreamWire js = keep(new JetStreamWire(home));
        js.stream("S", "");
        js.consumer("S", "C", "'max_deliver':1");
        return js;
    }

    private static int waiting(JetStreamWire js) {
        return js.info("S", "C").path("num_waiting").asInt();
    }

    private <T extends AutoCloseable> T keep(T closeable) {
        opened.push(closeable);
        return closeable;
    }
}
