package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** An operator whose JWT has version 1. */
class OldOperatorTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);

    @Test
    void shouldBeShownInTheCurrentLayout() {
        String admin = Tokens.user(SYSTEM, Tokens.key(NKey.Type.USER), "", "'bearer_token':true");
        try (TestServer server = TestServer.start(
                        "operator: " + Tokens.signVersion1(OPERATOR, OPERATOR, "operator", "'tags':['old']", ""),
                        "system_account: " + SYSTEM.publicKey(),
                        "resolver: MEMORY",
                        "resolver_preload { " + SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", "")
                                + " }");
                JetStreamWire system = new JetStreamWire(server, "\"jwt\":\"" + admin + '"')) {
            JsonNode claims = system.ask("$SYS.REQ.SERVER.PING.VARZ", "").json().at("/data/trusted_operators_claim/0");

            assertThat(claims.has("type")).isFalse();
            assertThat(claims.path("nats")).hasToString("{\"tags\":[\"old\"],\"type\":\"operator\",\"version\":1}");
        }
    }
}
