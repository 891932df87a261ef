package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What {@code /accountz} tells from the JWT of an account, asked for in the system account. */
class AccountDetailTest {
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);

    @TempDir
    private Path folder;

    private OperatedServer operated;

    @BeforeEach
    void start() {
        operated = new OperatedServer(OperatedServer.full(folder));
    }

    @AfterEach
    void stop() {
        operated.close();
    }

    private void use(String token) {
        assertThat(operated.offer(token)).isTrue();
        operated.logIn(ACCOUNT); // nats-server reads an account when it is used
    }

    private JsonNode detail() {
        return operated.system()
                .ask("$SYS.REQ.SERVER.PING.ACCOUNTZ", "{\"account\":\"" + ACCOUNT.publicKey() + "\"}")
                .json()
                .at("/data/account_detail");
    }

    @Test
    void shouldShowTheTokenAndItsClaims() {
        String token = Tokens.account(
                OPERATOR,
                ACCOUNT,
                "'name':'shop'",
                "'tags':['eu'],'revocations':{'*':60},"
                        + "'exports':[{'subject':'a','type':'service','revocations':{'*':120}}]");
        use(token);

        JsonNode detail = detail();

        assertThat(detail.path("jwt").asString("")).isEqualTo(token);
        assertThat(detail.path("issuer_key").asString("")).isEqualTo(OPERATOR.publicKey());
        assertThat(detail.path("name_tag").asString("")).isEqualTo("shop");
        assertThat(detail.path("tags")).hasToString("[\"eu\"]");
        assertThat(detail.at("/decoded_jwt/sub").asString("")).isEqualTo(ACCOUNT.publicKey());
        assertThat(detail.path("revoked_user")).hasToString("{\"*\":\"1970-01-01T00:01:00Z\"}");
        assertThat(detail.at("/exports/0/revoked_activations")).hasToString("{\"*\":\"1970-01-01T00:02:00Z\"}");
        assertThat(detail.path("expired")).hasToString("false");
        assertThat(detail.has("validation_result_jwt")).isFalse();
    }

    @Test
    void shouldShowThatTheTokenHasExpired() {
        use(Tokens.account(OPERATOR, ACCOUNT, "'exp':" + (operated.now() + 1), ""));

        operated.server().advance(Duration.ofSeconds(1));

        Await.until("it has expired", () -> detail().has("validation_result_jwt"));
        assertThat(detail().path("expired")).hasToString("true");
        assertThat(detail().path("validation_result_jwt"))
                .hasToString("[{\"description\":\"claim is expired\",\"blocking\":false,\"time_check\":true}]");
    }
}
