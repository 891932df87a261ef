package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with a folder of accounts catches up with other servers. A client of the system account plays these. */
class AccountSyncTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);

    @TempDir
    private Path folder;

    private static String token(NKey signer, NKey account, int signedAt) {
        return Tokens.account(signer, account, "'iat':" + signedAt, "");
    }

    private static String login(NKey account) {
        return "\"jwt\":\"" + Tokens.user(account, Tokens.key(NKey.Type.USER), "", "'bearer_token':true") + '"';
    }

    private Path file(NKey account, String suffix) {
        return folder.resolve(account.publicKey() + suffix);
    }

    private TestServer start() {
        return TestServer.start(
                "operator: " + Tokens.operator(OPERATOR, ""),
                "system_account: " + SYSTEM.publicKey(),
                "resolver { type: full, dir: '" + folder + "', interval: \"1s\" }",
                "resolver_preload { " + SYSTEM.publicKey() + ": " + token(OPERATOR, SYSTEM, 20) + " }",
                "cluster { name: C1, listen: \"127.0.0.1:-1\" }");
    }

    /** Requests are worked on in turn with all else that concerns accounts, so this waits for what came before. */
    private static void list(RawClient peer) {
        peer.send("PUB $SYS.REQ.CLAIMS.LIST in 0\r\n\r\n");
        assertThat(peer.readLine()).startsWith("MSG in ");
        peer.readLine();
    }

    @Test
    void shouldTakeWhatIsNewerAndTrusted() throws IOException {
        assumeFalse(TestServer.isReference());
        NKey missed = Tokens.key(NKey.Type.ACCOUNT);
        NKey changed = Tokens.key(NKey.Type.ACCOUNT);
        NKey deleted = Tokens.key(NKey.Type.ACCOUNT);
        Files.writeString(file(changed, ".jwt"), token(OPERATOR, changed, 20));
        Files.writeString(file(deleted, ".jwt.deleted"), token(OPERATOR, deleted, 20));
        String newest = token(OPERATOR, changed, 30);
        String pack = String.join(
                "\n",
                "nonsense",
                missed.publicKey() + '|' + token(OPERATOR, missed, 10),
                changed.publicKey() + '|' + newest,
                changed.publicKey() + '|' + token(OPERATOR, changed, 25),
                changed.publicKey() + '|' + token(Tokens.key(NKey.Type.OPERATOR), changed, 40),
                deleted.publicKey() + '|' + token(OPERATOR, deleted, 20),
                SYSTEM.publicKey() + '|' + token(OPERATOR, SYSTEM, 10));
        try (TestServer server = start();
                RawClient peer = server.connect(login(SYSTEM))) {
            list(peer.send("SUB $SYS.REQ.CLAIMS.PACK 1\r\nSUB in 2\r\n"));

            server.advance(Duration.ofSeconds(1));
            String inbox = peer.readLine().split(" ", -1)[3];
            peer.receive(32 + 2);
            list(peer.send("PUB " + inbox + ' ' + pack.length() + "\r\n" + pack + "\r\nPUB " + inbox + " 0\r\n\r\n"));

            server.connect(login(missed)).expectSilenceUntilPong().close();
            assertThat(file(changed, ".jwt")).hasContent(newest);
            assertThat(file(deleted, ".jwt")).doesNotExist();
            assertThat(file(SYSTEM, ".jwt")).doesNotExist();
        }
    }
}
