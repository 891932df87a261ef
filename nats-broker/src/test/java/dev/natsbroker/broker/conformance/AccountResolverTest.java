package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Accounts that operators send to a running server, as {@code nsc push} does, and take away. */
@Tag("full")
class AccountResolverTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey A = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);

    @TempDir
    private Path folder;

    private TestServer server;
    private JetStreamWire operator;

    @BeforeEach
    void start() {
        startWith("allow_delete: true");
    }

    private void startWith(String resolverOptions) {
        server = TestServer.start(
                "operator: " + Tokens.operator(OPERATOR, ""),
                "max_payload: 2MB",
                "system_account: " + SYSTEM.publicKey(),
                "resolver { type: full, dir: '" + folder + "', " + resolverOptions + " }",
                "resolver_preload { " + SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", "") + " }");
        operator = new JetStreamWire(server, login(SYSTEM), "\"headers\":true", "\"no_responders\":true");
    }

    @AfterEach
    void stop() {
        operator.close();
        server.close();
    }

    private static String login(NKey account) {
        return "\"jwt\":\"" + Tokens.user(account, USER, "", "'bearer_token':true") + "\"";
    }

    private boolean canLogIn(NKey account) {
        RawClient client = RawClient.dial(server.port());
        client.readInfo();
        String answer = client.sendConnect(login(account)).send("PING\r\n").readLine();
        client.close();
        return answer.equals("PONG");
    }

    private JsonNode ask(String name, String body) {
        return operator.ask("$SYS.REQ." + name, body).json();
    }

    private JsonNode delete(NKey account) {
        String accounts = "'accounts':['" + account.publicKey() + "']";
        return ask("CLAIMS.DELETE", Tokens.sign(OPERATOR, OPERATOR.publicKey(), "generic", "", accounts));
    }

    @Test
    void shouldLetInTheUsersOfAnAccountOnceItIsThere() throws IOException {
        // given
        String token = Tokens.account(OPERATOR, A, "", "");

        // when
        JsonNode answer = ask("CLAIMS.UPDATE", token);

        // then
        assertThat(answer.path("data"))
                .hasToString("{\"account\":\"" + A.publicKey() + "\",\"code\":200,\"message\":\"jwt updated\"}");
        assertThat(canLogIn(A)).isTrue();
        assertThat(Files.readString(folder.resolve(A.publicKey() + ".jwt"))).isEqualTo(token);
        assertThat(operator.ask("$SYS.REQ.ACCOUNT." + A.publicKey() + ".CLAIMS.LOOKUP", "")
                        .payload())
                .isEqualTo(token);
        assertThat(ask("CLAIMS.LIST", "").path("data").toString()).contains(A.publicKey());
    }

    @Test
    void shouldGiveAllAccounts() {
        String token = Tokens.account(OPERATOR, A, "", "");
        ask("CLAIMS.UPDATE", token);

        int answers = operator.request("$SYS.REQ.CLAIMS.PACK", "");

        String first = operator.next(answers).payload();
        String second = operator.next(answers).payload();
        assertThat(first + second).contains(A.publicKey() + '|' + token);
    }

    @Test
    void shouldDeleteAnAccountForAnOperator() {
        // given
        ask("CLAIMS.UPDATE", Tokens.account(OPERATOR, A, "", ""));

        // when
        JsonNode answer = delete(A);

        // then
        assertThat(answer.path("data")).hasToString("{\"code\":200,\"message\":\"deleted 1 accounts\"}");
        assertThat(canLogIn(A)).isFalse();
        assertThat(folder.resolve(A.publicKey() + ".jwt.deleted")).exists();
    }

    @Test
    void shouldLeaveNoFileAfterAHardDelete() {
        // given
        stop();
        startWith("allow_delete: true, hard_delete: true");
        ask("CLAIMS.UPDATE", Tokens.account(OPERATOR, A, "", ""));
        assertThat(folder.resolve(A.publicKey() + ".jwt")).exists();

        // when
        JsonNode answer = delete(A);

        // then
        assertThat(answer.at("/data/code").asInt()).isEqualTo(200);
        assertThat(canLogIn(A)).isFalse();
        assertThat(folder.resolve(A.publicKey() + ".jwt")).doesNotExist();
        assertThat(folder.resolve(A.publicKey() + ".jwt.deleted")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'exports':{'subject':'x','type':'stream'}",
                "'exports':[[{'subject':'x','type':'stream'}]]",
                "'limits':[{'conn':1}]",
                "'revocations':{'*':{'at':1}}",
                "'revocations':[{'*':1}]",
                "'limits':{'conn':[1]}",
                "'exports':[{'subject':'x','type':'stream','token_req':{}}]"
            })
    void shouldRejectWronglyNestedClaims(String claims) {
        JsonNode answer = ask("CLAIMS.UPDATE", Tokens.account(OPERATOR, A, "", claims));

        assertThat(answer.at("/error/code").asInt(0)).as("%s", answer).isEqualTo(500);
        expectThatOnlyTheNextTokenIsKept();
    }

    @Test
    void shouldRejectClaimsThatAreNestedTooDeeply() {
        String claims = "'more':" + "[".repeat(300_000) + "]".repeat(300_000);

        JsonNode answer = ask("CLAIMS.UPDATE", Tokens.account(OPERATOR, A, "", claims));

        assertThat(answer.at("/error/code").asInt(0)).isEqualTo(500);
        expectThatOnlyTheNextTokenIsKept();
    }

    @Test
    void shouldRejectAHugeToken() {
        String token = Tokens.account(OPERATOR, A, "", "'tags':['" + "x".repeat(1 << 20) + "']");

        JsonNode answer = ask("CLAIMS.UPDATE", token);

        assertThat(answer.at("/error/code").asInt(0)).as("%s", answer).isEqualTo(500);
        expectThatOnlyTheNextTokenIsKept();
    }

    private void expectThatOnlyTheNextTokenIsKept() {
        assertThat(folder.resolve(A.publicKey() + ".jwt")).doesNotExist();
        ask("CLAIMS.UPDATE", Tokens.account(OPERATOR, A, "", ""));
        assertThat(canLogIn(A)).isTrue();
    }

    @Test
    void shouldRejectWhatIsNoToken() {
        JsonNode answer = ask("CLAIMS.UPDATE", "nonsense");

        assertThat(answer.path("error"))
                .hasToString("{\"account\":\"n/a\",\"code\":500,"
                        + "\"description\":\"jwt update resulted in error - expected 3 chunks\"}");
    }
}
