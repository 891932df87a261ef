package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Accounts that others know, who answer in the system account, as with nats-server 2.15.1. */
class AccountCacheTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey KNOWN = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey UNKNOWN = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);

    @TempDir
    private Path folder;

    private TestServer server;
    private JetStreamWire operator;
    private int questions;

    @BeforeEach
    void start() {
        server = TestServer.start(
                "operator: " + Tokens.operator(OPERATOR, ""),
                "system_account: " + SYSTEM.publicKey(),
                "authorization { timeout: 20 }",
                "resolver { type: cache, dir: '" + folder + "' }",
                "resolver_preload { " + SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", "") + " }");
        operator = new JetStreamWire(server, login(SYSTEM), "\"headers\":true", "\"no_responders\":true");
        questions = operator.listen("$SYS.REQ.ACCOUNT.*.CLAIMS.LOOKUP");
        operator.expectNothing(questions);
    }

    @AfterEach
    void stop() {
        operator.close();
        server.close();
    }

    private static String login(NKey account) {
        return "\"jwt\":\"" + Tokens.user(account, USER, "", "'bearer_token':true") + "\"";
    }

    private RawClient connect(NKey account) {
        return server.connect(login(account)).send("PING\r\n");
    }

    private void answer(NKey account, String token) {
        JetStreamWire.Message question = operator.next(questions);
        assertThat(question.subject()).isEqualTo("$SYS.REQ.ACCOUNT." + account.publicKey() + ".CLAIMS.LOOKUP");
        operator.post(question.reply(), token);
    }

    private String update(String token) {
        return operator.ask("$SYS.REQ.CLAIMS.UPDATE", token)
                .json()
                .path("data")
                .path("message")
                .stringValue();
    }

    @Test
    void shouldAskForAnAccountOnce() {
        // when
        RawClient first = connect(KNOWN);
        answer(KNOWN, Tokens.account(OPERATOR, KNOWN, "", ""));
        first.expect("PONG\r\n");

        // then
        RawClient second = connect(KNOWN);
        second.expect("PONG\r\n");
        operator.expectNothing(questions);
        assertThat(operator.ask("$SYS.REQ.CLAIMS.LIST", "").payload()).contains(KNOWN.publicKey());
        first.close();
        second.close();
    }

    @Test
    void shouldTurnAwayUsersOfAccountsThatNobodyKnows() {
        RawClient client = connect(UNKNOWN);

        answer(UNKNOWN, "");

        client.expect("-ERR 'Authorization Violation'\r\n").close();
    }

    @Test
    void shouldTakeNewsOfKnownAccountsOnly() {
        // given
        RawClient client = connect(KNOWN);
        answer(KNOWN, Tokens.account(OPERATOR, KNOWN, "", ""));
        client.expect("PONG\r\n");

        // when
        String unknown = update(Tokens.account(OPERATOR, UNKNOWN, "", ""));
        String known = update(Tokens.account(
                OPERATOR, KNOWN, "", "'revocations':{'" + USER.publicKey() + "':" + Tokens.SIGNED + "}"));

        // then
        assertThat(unknown).isEqualTo("jwt update cache skipped");
        assertThat(known).isEqualTo("jwt updated cache");
        client.expect("-ERR 'User Authentication Revoked'\r\n").close();
    }
}
