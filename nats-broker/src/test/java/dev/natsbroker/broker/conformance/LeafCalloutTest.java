package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static dev.natsbroker.broker.conformance.OperatedServer.full;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Leaf nodes at a server with an auth callout. */
class LeafCalloutTest {
    private static final NKey ISSUER = Tokens.key(NKey.Type.ACCOUNT);

    @AutoClose
    private final TestServer server = TestServer.start("""
            leafnodes { listen: "127.0.0.1:-1" }
            accounts { AUTH { users: [{user: auth, password: p}] }, APP {} }
            authorization { timeout: 1, auth_callout { issuer: %s, account: AUTH, auth_users: [auth] } }
            """.formatted(ISSUER.publicKey()));

    @AutoClose
    private final JetStreamWire service = new JetStreamWire(server, "\"user\":\"auth\",\"pass\":\"p\"");

    private final int requests = service.listen("$SYS.REQ.USER.AUTH");

    @ParameterizedTest
    @ValueSource(strings = {"pass", "auth_token"})
    void shouldPassOnTheirSecret(String field) {
        try (LeafPeer leaf = LeafPeer.open(server)) {
            leaf.sendConnect("L", ",\"user\":\"edge\",\"" + field + "\":\"secret\"");

            String claims = service.next(requests).payload().split("\\.", -1)[1];

            JsonNode request = new JsonMapper().readTree(Base64.getUrlDecoder().decode(claims));
            assertThat(request.at("/nats/connect_opts/" + field).asString("")).isEqualTo("secret");
        }
    }

    @Test
    void shouldRejectAJwtThatBelongsToNoAccount(@TempDir Path folder) {
        try (OperatedServer operated = new OperatedServer(full(folder) + "\nleafnodes { listen: \"127.0.0.1:-1\" }")) {
            NKey account = Tokens.key(NKey.Type.ACCOUNT);
            operated.push(
                    account,
                    "'authorization':{'auth_users':['"
                            + Tokens.key(NKey.Type.USER).publicKey() + "']}");
            String foreign = Tokens.user(ISSUER, USER, "", "'issuer_account':'" + account.publicKey() + "'");

            RawClient leaf = operated.knock(operated.server().leafNodePort(), foreign, USER);

            assertThat(leaf.readUntilClosed()).contains("Authorization Violation");
        }
    }
}
