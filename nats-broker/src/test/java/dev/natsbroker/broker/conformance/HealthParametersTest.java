package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The checks that {@code /healthz} and its system request make only when they are asked for. */
@Tag("full")
class HealthParametersTest {
    private static final String REMOTES = "/healthz?leaf-remotes-connected=true";
    private static final String OPERATORS = "/healthz?operators-valid=true&js-server-only=true";

    @Test
    void shouldBeUnavailableUntilEveryEnabledRemoteIsConnected() {
        try (ScriptedHub first = new ScriptedHub();
                ScriptedHub second = new ScriptedHub();
                EmbeddedServer server = EmbeddedServer.start("""
                        http_port: -1
                        accounts { A {}, B {}, C {}, SYS { users: [{user: sys, password: p}] } }, system_account: SYS
                        leafnodes { remotes: [
                          {url: "nats://%1$s", account: A, hub: true}
                          {url: "nats://me:secret@%2$s", account: B}
                          {url: "nats://%2$s", account: C, disabled: true}
                        ] }
                        """.formatted(first.address(), second.address()));
                JetStreamWire system = new JetStreamWire(server.port(), "sys", "p")) {
            assertThat(HttpPage.of(server, "/healthz").status()).isEqualTo(200);
            assertThat(HttpPage.of(server, REMOTES + "&details=true").json().findValuesAsString("type"))
                    .containsExactly("CONNECTION", "CONNECTION");

            try (LeafPeer _ = first.admit("")) {
                HttpPage page = HttpPage.of(server, REMOTES);
                assertThat(page.status()).isEqualTo(503);
                assertThat(page.json().path("status").asString()).isEqualTo("unavailable");
                assertThat(page.json().path("error").asString())
                        .isEqualTo("leafnode remote for account \"B\" (urls=[\"nats://" + second.address()
                                + "\"]) is not connected");
                assertThat(statusCode(system, "{'leaf-remotes-connected':true}"))
                        .isEqualTo(503);

                try (LeafPeer _ = second.admit("")) {
                    assertThat(HttpPage.of(server, REMOTES).status()).isEqualTo(200);
                }
                Await.until(
                        "the loss of a hub", () -> HttpPage.of(server, REMOTES).status() == 503);
            }
        }
    }

    @Test
    void shouldBeUnavailableOnceNoOperatorIsValid() {
        long start = EmbeddedServer.START.getEpochSecond();
        NKey other = Tokens.key(NKey.Type.OPERATOR);
        String lasting = OperatedServer.conf("http_port: -1");
        String expiring = "[" + Tokens.sign(OPERATOR, OPERATOR.publicKey(), "operator", "'exp':" + (start + 1), "")
                + ", " + Tokens.sign(other, other.publicKey(), "operator", "'exp':" + (start + 2), "") + "]";
        EmbeddedServer server = EmbeddedServer.start(lasting.replace(Tokens.operator(OPERATOR, ""), expiring));
        try (OperatedServer operated = new OperatedServer(server)) {
            server.advance(Duration.ofSeconds(1));
            assertThat(HttpPage.of(server, OPERATORS).status()).isEqualTo(200);

            server.advance(Duration.ofSeconds(1));

            assertThat(HttpPage.of(server, OPERATORS).status()).isEqualTo(503);
            assertThat(HttpPage.of(server, OPERATORS).json().path("error").asString())
                    .contains(other.publicKey(), "expired at 2026-01-01T00:00:02Z");
            assertThat(statusCode(operated.system(), "{'operators-valid':true}"))
                    .isEqualTo(503);
            assertThat(statusCode(operated.system(), "")).isEqualTo(200);
        }
    }

    @Test
    void shouldPassWithoutRemotesAndOperators() {
        try (EmbeddedServer server = EmbeddedServer.start("http_port: -1")) {
            assertThat(HttpPage.of(server, REMOTES + "&operators-valid=true").status())
                    .isEqualTo(200);
        }
    }

    private static int statusCode(JetStreamWire system, String options) {
        return system.ask("$SYS.REQ.SERVER.PING.HEALTHZ", options)
                .json()
                .at("/data/status_code")
                .asInt();
    }
}
