package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.HeldThread;
import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** System requests while the thread that builds their responses is busy. */
class WaitingSystemRequestsTest {
    private static final String CONNZ = "$SYS.REQ.SERVER.PING.CONNZ";
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);

    @TempDir
    private Path folder;

    private OperatedServer start(HeldThread held) {
        return new OperatedServer(
                EmbeddedServer.start(OperatedServer.conf(OperatedServer.full(folder), ACCOUNT), held));
    }

    private static String requests(int count) {
        return ("PUB " + CONNZ + " nobody 0\r\n\r\n").repeat(count);
    }

    @Test
    void shouldAnswerTheOperatorBetweenTheRequestsOfATenant() {
        HeldThread pages = new HeldThread("nats-system");
        try (OperatedServer operated = start(pages)) {
            operated.logIn(ACCOUNT).send(requests(100)).expectSilenceUntilPong();
            int ping = operated.system().request("$SYS.REQ.SERVER.PING", "");
            operated.system().ask("$SYS.REQ.CLAIMS.LIST", ""); // the ping is queued by now

            pages.allow(3);

            assertThat(operated.system().next(ping).json().has("statsz")).isTrue();
        }
    }

    @Test
    void shouldRevokeWhileTheQueuesOfQueriesAreFull() {
        try (OperatedServer operated = start(new HeldThread("nats-system"))) {
            RawClient user = operated.logIn(ACCOUNT).send(requests(300)).expectSilenceUntilPong();
            operated.system().raw(requests(300));

            operated.push(ACCOUNT, "'revocations':{'*':" + (operated.now() + 1) + "}");

            assertThat(user.readUntilClosed()).contains("Revoked");
        }
    }

    @Test
    void shouldShowAQueryWhatTheCommandBeforeItHasChanged() {
        HeldThread commands = new HeldThread("nats-commands");
        NKey added = Tokens.key(NKey.Type.ACCOUNT);
        try (OperatedServer operated = start(commands)) {
            operated.system().request("$SYS.REQ.CLAIMS.UPDATE", Tokens.account(OperatedServer.OPERATOR, added, "", ""));
            int accounts = operated.system().request("$SYS.REQ.SERVER.PING.ACCOUNTZ", "");
            operated.system().expectNothing(accounts);
            operated.logIn(ACCOUNT).send("SUB nobody 1\r\n" + requests(1)).expect("MSG nobody");

            commands.allow(2);

            assertThat(operated.system().next(accounts).payload()).contains(added.publicKey());
        }
    }
}
