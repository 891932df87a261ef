package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** How resolvers ask for accounts, and their limits. A client of the system account plays the other servers. */
@Tag("full")
class AccountLookupTest {
    private static final String LOOKUPS = "$SYS.REQ.ACCOUNT.*.CLAIMS.LOOKUP";
    private static final String REJECTED = "-ERR 'Authorization Violation'\r\n";
    private static final NKey A = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey B = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey C = Tokens.key(NKey.Type.ACCOUNT);

    @TempDir
    private Path folder;

    private int questions;

    private OperatedServer start(String fields) {
        OperatedServer operated = new OperatedServer(
                "resolver { dir: '" + folder + "', " + fields + " }\ncluster { name: C1, listen: '127.0.0.1:-1' }");
        questions = operated.system().listen(LOOKUPS);
        operated.system().expectNothing(questions);
        return operated;
    }

    private static String token(NKey account) {
        return Tokens.account(OPERATOR, account, "", "");
    }

    private RawClient knockAndAnswer(OperatedServer operated, NKey account, String... answers) {
        RawClient client = operated.knock(Tokens.user(account, USER, "", ""));
        JetStreamWire.Message question = operated.system().next(questions);
        assertThat(question.subject()).isEqualTo(LOOKUPS.replace("*", account.publicKey()));
        for (String answer : answers) {
            operated.system().post(question.reply(), answer);
        }
        return client;
    }

    private static String listed(OperatedServer operated) {
        return operated.system().ask("$SYS.REQ.CLAIMS.LIST", "").payload();
    }

    @Test
    void shouldKeepWhatOthersKnowAtALogin() {
        try (OperatedServer operated = start("type: full")) {
            knockAndAnswer(operated, A, token(A)).expect("PONG\r\n");

            assertThat(folder.resolve(A.publicKey() + ".jwt")).hasContent(token(A));
        }
    }

    @Test
    void shouldAskForTheSuccessorOfAnExpiredToken() throws IOException {
        assumeFalse(TestServer.isReference());
        Files.writeString(folder.resolve(A.publicKey() + ".jwt"), Tokens.account(OPERATOR, A, "'iat':1,'exp':2", ""));
        try (OperatedServer operated = start("type: full")) {
            knockAndAnswer(operated, A, token(A)).expect("PONG\r\n");
        }
    }

    @Test
    void shouldKeepNeitherUntrustedNorDeletedAccounts() throws IOException {
        assumeFalse(TestServer.isReference());
        Files.writeString(folder.resolve(B.publicKey() + ".jwt.deleted"), token(B));
        try (OperatedServer operated = start("type: full")) {
            knockAndAnswer(operated, A, Tokens.account(Tokens.key(NKey.Type.OPERATOR), A, "", ""))
                    .expect(REJECTED);
            knockAndAnswer(operated, B, token(B)).expect(REJECTED);

            assertThat(listed(operated)).doesNotContain(A.publicKey(), B.publicKey());
        }
    }

    @Test
    void shouldWaitForOtherServersAfterEmptyAnswers() {
        assumeFalse(TestServer.isReference()); // it counts servers by their events, which this peer does not send
        try (OperatedServer operated = start("type: cache");
                RoutePeer peer = RoutePeer.join(operated.server(), "B")) {
            peer.send("RS+ " + OperatedServer.SYSTEM.publicKey() + ' ' + LOOKUPS + "\r\n")
                    .sync();

            knockAndAnswer(operated, A, "", "", "", token(A)).expect("PONG\r\n");
        }
    }

    @Test
    void shouldGiveUpAfterTheTimeout() {
        try (OperatedServer operated = start("type: full, timeout: '200ms'")) {
            RawClient client = knockAndAnswer(operated, A);

            operated.server().advance(Duration.ofMillis(300));

            client.expect(REJECTED);
        }
    }

    @Test
    void shouldRejectNewAccountsBeyondTheLimit() {
        try (OperatedServer operated = start("type: full, limit: 2")) {
            operated.push(A, "");

            JsonNode answer =
                    operated.system().ask("$SYS.REQ.CLAIMS.UPDATE", token(B)).json();

            assertThat(answer.at("/error/description").asString(""))
                    .isEqualTo("jwt update resulted in error - jwt store is full");
            operated.push(A, "'description':'changed'");
        }
    }

    @Test
    void shouldDropFromACacheWhatWasUsedLeastRecentlyAndKeepItsClients() {
        try (OperatedServer operated = start("type: cache, limit: 2")) {
            RawClient first = knockAndAnswer(operated, A, token(A)).expect("PONG\r\n");
            knockAndAnswer(operated, B, token(B)).expect("PONG\r\n");

            knockAndAnswer(operated, C, token(C)).expect("PONG\r\n");

            assertThat(listed(operated)).contains(B.publicKey(), C.publicKey()).doesNotContain(A.publicKey());
            first.expectSilenceUntilPong();
        }
    }

    @Test
    void shouldAskAgainAfterTheTimeToLive() {
        assumeFalse(TestServer.isReference());
        try (OperatedServer operated = start("type: cache, ttl: '500ms'")) {
            RawClient first = knockAndAnswer(operated, A, token(A)).expect("PONG\r\n");
            operated.server().advance(Duration.ofMillis(500));
            assertThat(listed(operated)).doesNotContain(A.publicKey());

            knockAndAnswer(operated, A, revoking(Tokens.SIGNED + 1));

            first.expect("-ERR 'User Authentication Revoked'\r\n");
        }
    }

    @Test
    void shouldNotGoBackToAnOlderToken() {
        assumeFalse(TestServer.isReference());
        try (OperatedServer operated = start("type: cache, ttl: '500ms'")) {
            knockAndAnswer(operated, A, token(A)).expect("PONG\r\n");
            operated.server().advance(Duration.ofMillis(500));

            knockAndAnswer(operated, A, revoking(Tokens.SIGNED - 1)).expect("PONG\r\n");
            knockAndAnswer(operated, B, token(B)).expect("PONG\r\n"); // answers are worked on in turn

            operated.logIn(A);
        }
    }

    private static String revoking(long signedAt) {
        return Tokens.account(OPERATOR, A, "'iat':" + signedAt, "'revocations':{'*':" + Tokens.SIGNED + "}");
    }
}
