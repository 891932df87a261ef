package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What the server tells the system account, as clients of nats-server 2.15.1 see it. */
class SystemEventsTest {
    private static final Duration STEP = Duration.ofMillis(250);

    private final TestServer server = TestServer.start(
            "accounts {",
            "  A { users: [ { user: a, password: a } ] }",
            "  SYS { users: [ { user: s, password: s } ] }",
            "}",
            "system_account: SYS");
    private final JetStreamWire operator =
            new JetStreamWire(server, "\"user\":\"s\"", "\"pass\":\"s\"", "\"headers\":true");

    @AfterEach
    void stop() {
        operator.close();
        server.close();
    }

    private RawClient connect(String name) {
        return server.connect(
                "\"user\":\"" + name + "\"", "\"pass\":\"" + name + "\"", "\"name\":\"n\"", "\"lang\":\"l\"");
    }

    /** The next event, which may be sent after some time only. */
    private Message next(int sid) {
        Await.until("an event", () -> {
            server.advance(STEP);
            return operator.hasCome(sid);
        });
        return operator.next(sid);
    }

    @Test
    void shouldTellWhoComesAndGoes() {
        // given
        int coming = operator.listen("$SYS.ACCOUNT.A.CONNECT");
        int going = operator.listen("$SYS.ACCOUNT.*.DISCONNECT");

        // when
        RawClient client = connect("a");
        client.send("PUB x 5\r\nhello\r\n").expectSilenceUntilPong();
        client.close();

        // then
        Message connected = operator.next(coming);
        assertThat(connected.subject()).isEqualTo("$SYS.ACCOUNT.A.CONNECT");
        assertThat(connected.json().path("type").stringValue()).isEqualTo("io.nats.server.advisory.v1.client_connect");
        assertThat(connected.json().path("client").path("user").stringValue()).isEqualTo("a");
        assertThat(connected.json().path("client").path("name").stringValue()).isEqualTo("n");

        // then
        JsonNode disconnected = operator.next(going).json();
        assertThat(disconnected.path("reason").stringValue()).isEqualTo("Client Closed");
        assertThat(disconnected.path("client").path("acc").stringValue()).isEqualTo("A");
        assertThat(disconnected.path("client").has("stop")).isTrue();
        assertThat(disconnected.path("sent")).hasToString("{\"msgs\":1,\"bytes\":5}");
        assertThat(disconnected.path("received")).hasToString("{\"msgs\":0,\"bytes\":0}");
    }

    @Test
    void shouldTellOfClientsOfTheDefaultAccount() {
        try (TestServer open = TestServer.start(
                        "accounts { SYS { users: [ { user: s, password: s } ] } }", "system_account: SYS");
                JetStreamWire listener =
                        new JetStreamWire(open, "\"user\":\"s\"", "\"pass\":\"s\"", "\"headers\":true")) {
            int coming = listener.listen("$SYS.ACCOUNT.$G.CONNECT");
            int going = listener.listen("$SYS.ACCOUNT.$G.DISCONNECT");

            open.connect("\"name\":\"n\"").expectSilenceUntilPong().close();

            assertThat(listener.next(coming).json().at("/client/name").stringValue())
                    .isEqualTo("n");
            assertThat(listener.next(going).json().at("/client/name").stringValue())
                    .isEqualTo("n");
        }
    }

    @Test
    void shouldTellWhoWasTurnedAway() {
        // given
        int refused = operator.listen("$SYS.SERVER.*.CLIENT.AUTH.ERR");
        int going = operator.listen("$SYS.ACCOUNT.*.DISCONNECT");

        // when
        RawClient client = server.open();
        client.sendConnect("\"user\":\"nobody\"", "\"pass\":\"x\"");

        // then
        JsonNode event = operator.next(refused).json();
        assertThat(event.path("reason").stringValue()).isEqualTo("Authentication Failure");
        assertThat(event.path("client").path("user").stringValue()).isEqualTo("nobody");
        assertThat(operator.next(going).subject()).isEqualTo("$SYS.ACCOUNT.$G.DISCONNECT");
        client.close();
    }

    @Test
    void shouldTellHowManyConnectionsAnAccountHas() {
        // given
        int changes = operator.listen("$SYS.ACCOUNT.A.SERVER.CONNS");
        int underOldName = operator.listen("$SYS.SERVER.ACCOUNT.A.CONNS");

        // when
        RawClient client = connect("a").expectSilenceUntilPong();

        // then
        assertThat(next(changes).json().path("conns").intValue()).isOne();
        assertThat(next(underOldName).json().path("acc").stringValue()).isEqualTo("A");
        client.close();
    }

    @Test
    @Tag("full")
    void shouldTellHowItDoes() {
        int figures = operator.listen("$SYS.SERVER.*.STATSZ");

        assertThat(next(figures).json().path("statsz").path("connections").intValue())
                .isOne();
        assertThat(next(figures).json().path("server").has("seq")).isTrue();
    }

    @Test
    void shouldTellThatItLeaves() {
        int leaving = operator.listen("$SYS.SERVER.*.LAMEDUCK");

        server.enterLameDuckMode();

        assertThat(operator.next(leaving).json().has("id")).isTrue();
    }

    @Test
    @Tag("full")
    void shouldTellMoreOftenAtFirst() {
        int figures = operator.listen("$SYS.SERVER.*.STATSZ");
        Instant first = Instant.parse(next(figures).json().at("/server/time").asString());

        next(figures);
        next(figures);
        Instant fourth = Instant.parse(next(figures).json().at("/server/time").asString());

        assertThat(Duration.between(first, fourth)).isLessThan(Duration.ofSeconds(20));
    }
}
