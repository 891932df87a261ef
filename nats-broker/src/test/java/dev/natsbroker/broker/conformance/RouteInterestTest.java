package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What servers of a cluster tell each other of those who listen, and the messages that follow from it. */
@Tag("full")
class RouteInterestTest {
    @AutoClose
    private final TestServer server = TestServer.start(
            "server_name: A",
            "cluster { name: C1, listen: \"127.0.0.1:-1\" }",
            "accounts { AC { users: [{user: a, password: a}] }, AD { users: [{user: d, password: d}] } }",
            "no_auth_user: a");

    @AutoClose
    private final RawClient client = server.connect("\"headers\":true", "\"no_responders\":true");

    @AutoClose
    private final RoutePeer peer = RoutePeer.join(server, "B");

    @Test
    void shouldTellOfTheFirstAndTheLastPlainSubscription() {
        client.send("SUB foo 1\r\nSUB foo 2\r\n").expectSilenceUntilPong();
        peer.expectUntilPong("RS+ AC foo");

        client.send("UNSUB 1\r\n").expectSilenceUntilPong();
        peer.expectUntilPong();
        client.send("UNSUB 2\r\n").expectSilenceUntilPong();
        peer.expectUntilPong("RS- AC foo");
    }

    @Test
    void shouldTellOfEachChangeOfAQueueGroup() {
        client.send("SUB bar q1 1\r\n").expectSilenceUntilPong();
        peer.expectUntilPong("RS+ AC bar q1 1");
        client.send("SUB bar q1 2\r\n").expectSilenceUntilPong();
        peer.expectUntilPong("RS+ AC bar q1 2");
        client.send("UNSUB 1\r\n").expectSilenceUntilPong();
        peer.expectUntilPong("RS+ AC bar q1 1");
        client.send("UNSUB 2\r\n").expectSilenceUntilPong();
        peer.expectUntilPong("RS- AC bar q1");
    }

    @Test
    void shouldTellANewServerOfAllThatIsThere() {
        client.send("SUB foo.* 1\r\nSUB bar q1 2\r\n").expectSilenceUntilPong();
        try (RoutePeer other = RoutePeer.open(server)) {
            other.sendConnect("C", "").sendInfo("C", "");

            assertThat(other.linesUntilPong()).contains("RS+ AC foo.*", "RS+ AC bar q1 1");
        }
    }

    @Test
    void shouldNotTellOfWhatItKnowsFromOthers() {
        try (RoutePeer other = RoutePeer.join(server, "C")) {
            peer.sync();
            other.send("RS+ AC foo\r\n").sync();

            peer.expectUntilPong();
        }
    }

    @Test
    void shouldSendMessagesToServersWhereSomebodyListens() {
        peer.send("RS+ AC foo.*\r\nRS+ AC foo.>\r\nRS+ AD foo.a\r\nRS+ AC bar q1 2\r\n")
                .sync();

        client.send(
                        "PUB foo.a 2\r\nhi\r\nPUB foo.b rep.1 0\r\n\r\nHPUB foo.c rp 18 22\r\nNATS/1.0\r\nA: b\r\n\r\nbody\r\nPUB other 1\r\nx\r\n"
                                + "PUB bar 2\r\nhi\r\nPUB bar rep.2 2\r\nhi\r\n")
                .expectSilenceUntilPong();

        peer.expectUntilPong(
                "RMSG AC foo.a 2",
                "hi",
                "RMSG AC foo.b rep.1 0",
                "",
                "HMSG AC foo.c rp 18 22",
                "NATS/1.0",
                "A: b",
                "",
                "body",
                "RMSG AC bar | q1 2",
                "hi",
                "RMSG AC bar + rep.2 q1 2",
                "hi");
    }

    @Test
    void shouldSendOneCopyForPlainSubscriptionsAndQueueGroups() {
        peer.send("RS+ AC bar\r\nRS+ AC bar q1 1\r\n").sync();

        client.send("PUB bar r3 4\r\nbody\r\n").expectSilenceUntilPong();

        peer.expectUntilPong("RMSG AC bar + r3 q1 4", "body");
    }

    @Test
    void shouldDeliverMessagesOfOthers() {
        client.send("SUB foo.> 1\r\nSUB foo.* q1 2\r\n").expectSilenceUntilPong();

        peer.send(
                        "RMSG AC foo.a 2\r\nhi\r\nRMSG AC foo.b rep 2\r\nhi\r\nHMSG AC foo.c rp 18 22\r\nNATS/1.0\r\nA: b\r\n\r\nbody\r\n"
                                + "RMSG AD foo.x 2\r\nhi\r\nRMSG NOPE foo.x 2\r\nhi\r\n")
                .sync();

        client.expect(
                        "MSG foo.a 1 2\r\nhi\r\nMSG foo.b 1 rep 2\r\nhi\r\nHMSG foo.c 1 rp 18 22\r\nNATS/1.0\r\nA: b\r\n\r\nbody\r\n")
                .expectSilenceUntilPong();
    }

    @Test
    void shouldServeTheQueueGroupsThatAreNamed() {
        client.send("SUB bar q1 1\r\nSUB bar q2 2\r\n").expectSilenceUntilPong();

        peer.send("RMSG AC bar | q1 2\r\nhi\r\nRMSG AC bar + rep q2 2\r\nyo\r\n")
                .sync();

        client.expect("MSG bar 1 2\r\nhi\r\nMSG bar 2 rep 2\r\nyo\r\n").expectSilenceUntilPong();
    }

    @Test
    void shouldNotPassMessagesOnToAThirdServer() {
        try (RoutePeer other = RoutePeer.join(server, "C")) {
            other.send("RS+ AC foo\r\n").sync();

            peer.send("RMSG AC foo 2\r\nhi\r\n").sync();

            other.expectUntilPong();
        }
    }

    @Test
    void shouldPassAMessageOnWhenTheMemberOfTheGroupHasLeft() {
        try (RoutePeer other = RoutePeer.join(server, "C")) {
            other.send("RS+ AC bar q1 1\r\n").sync();

            peer.send("RMSG AC bar | q1 2\r\nhi\r\n").sync();

            other.expectUntilPong("RMSG AC bar | q1 2", "hi");
        }
    }

    @Test
    void shouldShowJetStreamDeliveriesUnderTheirOwnSubject() {
        client.send("SUB dlv 1\r\n").expectSilenceUntilPong();

        peer.send("RMSG AC dlv $JS.ACK.S1.P1.1.1.1.1795438047917701670.0@s1.hello 5\r\nhello\r\n")
                .sync();

        client.expect("MSG s1.hello 1 $JS.ACK.S1.P1.1.1.1.1795438047917701670.0 5\r\nhello\r\n")
                .expectSilenceUntilPong();
    }

    @Test
    void shouldAnswerForSubjectsWithoutListenersAnywhere() {
        client.send("SUB inbox 1\r\nPUB nobody inbox 2\r\nhi\r\n")
                .expect("HMSG inbox 1 38 38\r\nNATS/1.0 503\r\nNats-Subject: nobody\r\n\r\n\r\n");

        peer.send("RS+ AC nobody\r\n").sync();

        client.send("PUB nobody inbox 2\r\nhi\r\n").expectSilenceUntilPong();
    }

    @Test
    void shouldLeaveOutHeadersForServersThatDoNotKnowThem() {
        try (RoutePeer old = RoutePeer.join(server, "C", ",\"headers\":false")) {
            old.send("RS+ AC foo\r\n").sync();

            client.send("HPUB foo 18 22\r\nNATS/1.0\r\nA: b\r\n\r\nbody\r\n").expectSilenceUntilPong();

            old.expectUntilPong("RMSG AC foo 4", "body");
        }
    }

    @Test
    void shouldForgetWhatAServerHasSaidWhenItGoes() {
        try (RoutePeer other = RoutePeer.join(server, "C")) {
            other.send("RS+ AC gone\r\n").sync();
            client.send("SUB inbox 1\r\nPUB gone inbox 2\r\nhi\r\n").expectSilenceUntilPong();
            other.send("nonsense\r\n").readUntilClosed();
        }

        client.send("PUB gone inbox 2\r\nhi\r\n")
                .expect("HMSG inbox 1 36 36\r\nNATS/1.0 503\r\nNats-Subject: gone\r\n\r\n\r\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RS+ AC bar q1",
                "RS+ AC",
                "RMSG AC foo x",
                "RMSG AC foo reply q1 1\r\nx",
                "HMSG AC foo 9 3\r\nxxx"
            })
    void shouldEndAConnectionOnMalformedLines(String line) {
        assertThat(peer.send(line + "\r\n").readUntilClosed()).doesNotContain("RS");
    }

    @Test
    void shouldEndAConnectionOnUnknownOperations() {
        assertThat(peer.send("XYZ foo 1\r\n").readUntilClosed()).contains("-ERR 'Unknown Protocol Operation'\r\n");
    }

    @Test
    void shouldTellANewServerOfAHundredThousandSubscriptions() {
        client.send(IntStream.range(0, 100_000)
                        .mapToObj(i -> "SUB many." + i + " " + i + "\r\n")
                        .collect(Collectors.joining()))
                .expectSilenceUntilPong();
        Set<String> told = new HashSet<>();

        try (RoutePeer late = RoutePeer.open(server).sendConnect("C", "").sendInfo("C", "")) {
            Await.until("all subscriptions", () -> {
                late.linesUntilPong().stream()
                        .filter(line -> line.startsWith("RS+ AC many."))
                        .forEach(told::add);
                return told.size() == 100_000;
            });
        }
    }
}
