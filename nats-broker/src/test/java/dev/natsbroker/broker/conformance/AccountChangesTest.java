package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static dev.natsbroker.broker.conformance.OperatedServer.full;
import static dev.natsbroker.broker.conformance.OperatedServer.limits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a new token of their account does to those who are connected, as with nats-server 2.15.1. */
@Tag("full")
class AccountChangesTest {
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);

    /** A nats-server's time passes while the test prepares. */
    private static final int SECONDS = 2;

    private OperatedServer operated;

    @BeforeEach
    void start(@TempDir Path folder) {
        operated = new OperatedServer(full(folder) + "\nleafnodes { listen: \"127.0.0.1:-1\" }");
        operated.push(ACCOUNT, "");
    }

    @AfterEach
    void stop() {
        operated.close();
    }

    private RawClient leafNode(String more) {
        RawClient leaf = operated.knock(operated.server().leafNodePort(), Tokens.user(ACCOUNT, USER, more, ""), USER);
        leaf.readUntil("PONG");
        return leaf;
    }

    @Test
    void shouldCloseTheNewestConnectionsBeyondALowerLimit() {
        RawClient oldest = operated.logIn(ACCOUNT);
        RawClient newest = operated.logIn(ACCOUNT);

        operated.push(ACCOUNT, limits("'conn':1"));

        newest.expect("-ERR 'maximum account active connections exceeded'\r\n").expectClosed();
        oldest.expectSilenceUntilPong();
    }

    @Test
    void shouldCloseWhoHasMoreSubscriptionsThanALowerLimit() {
        RawClient modest = operated.logIn(ACCOUNT);
        RawClient greedy =
                operated.logIn(ACCOUNT).send("SUB a 1\r\nSUB b 2\r\n").expectSilenceUntilPong();

        operated.push(ACCOUNT, limits("'subs':1"));

        greedy.expect("-ERR 'maximum subscriptions exceeded'\r\n").expectClosed();
        modest.expectSilenceUntilPong();
    }

    @Test
    void shouldCloseBearersWhenTheyAreForbidden() {
        RawClient owner = operated.logIn(ACCOUNT);
        RawClient bearer = operated.logIn(Tokens.user(ACCOUNT, USER, "", "'bearer_token':true"));

        operated.push(ACCOUNT, limits("'disallow_bearer':true"));

        bearer.expect("-ERR 'Authorization Violation'\r\n").expectClosed();
        owner.expectSilenceUntilPong();
    }

    @Test
    void shouldCloseTheUsersOfARemovedSigningKey() {
        NKey signing = Tokens.key(NKey.Type.ACCOUNT);
        operated.push(ACCOUNT, "'signing_keys':['" + signing.publicKey() + "']");
        RawClient other = operated.logIn(ACCOUNT);
        RawClient client =
                operated.logIn(Tokens.user(signing, USER, "", "'issuer_account':'" + ACCOUNT.publicKey() + "'"));

        operated.push(ACCOUNT, "");

        assertThat(client.readUntilClosed()).doesNotContain("Revoked");
        other.expectSilenceUntilPong();
    }

    @Test
    void shouldSayThatTheAccountHasExpired() {
        operated.offer(Tokens.account(OPERATOR, ACCOUNT, "'exp':" + (operated.now() + SECONDS), ""));
        RawClient client = operated.logIn(ACCOUNT);

        operated.server().advance(Duration.ofSeconds(SECONDS));

        assertThat(client.readUntilClosed()).endsWith("-ERR 'Account Authentication Expired'\r\n");
    }

    @Test
    void shouldApplyNewMappings() {
        RawClient client = operated.logIn(ACCOUNT);

        operated.push(ACCOUNT, "'mappings':{'old':[{'subject':'new'}]}");

        client.send("SUB new 1\r\nPUB old 0\r\n\r\n").expect("MSG new 1 0\r\n\r\n");
    }

    @Test
    void shouldKeepClientsWhenAStrangerSignsTheirAccount() {
        RawClient client = operated.logIn(ACCOUNT);

        operated.offer(Tokens.account(Tokens.key(NKey.Type.OPERATOR), ACCOUNT, "", ""));

        operated.logIn(ACCOUNT);
        client.expectSilenceUntilPong();
    }

    @Test
    void shouldCloseALeafNodeOnlyWhenItsUserIsRevoked() {
        RawClient leaf = leafNode("");
        operated.push(ACCOUNT, "'revocations':{'*':1}");
        assertThat(leaf.send("PING\r\n").readUntil("PONG")).doesNotContain("-ERR");

        operated.push(ACCOUNT, "'revocations':{'*':" + Tokens.SIGNED + "}");

        assertThat(leaf.readUntilClosed()).contains("-ERR 'User Authentication Revoked'");
    }

    @Test
    void shouldCloseALeafNodeWhoseUserHasExpired() {
        RawClient leaf = leafNode("'exp':" + (operated.now() + SECONDS));

        operated.server().advance(Duration.ofSeconds(SECONDS));

        assertThat(leaf.readUntilClosed()).contains("-ERR 'User Authentication Expired'");
    }
}
