package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** A nats-server in a cluster with ours reloads its configuration. */
@WithNatsServer
@ParameterizedClass
@CsvSource({"true, 3", "false, 3", "true, 5", "false, 5"})
class MixedReloadTest {
    private static final String CONF = """
            cluster { name: C, listen: "127.0.0.1:-1", routes: [%s], %s }
            accounts { AC { users: [{ user: a, password: a }] } }
            no_auth_user: a
            """;
    private static final String THEIRS = "accounts: [], permissions { export { deny: \"late.>\" } }";

    private final TestServer ours;
    private final ReferenceServer theirs;
    private final RawClient here;
    private final RawClient there;

    MixedReloadTest(boolean isOursFirst, int poolSize) {
        String pool = "pool_size: " + poolSize;
        if (isOursFirst) {
            ours = EmbeddedServer.startInRealTime(CONF.formatted("", pool));
            theirs = startTheirs(urlOf(ours));
        } else {
            theirs = startTheirs("");
            ours = EmbeddedServer.startInRealTime(CONF.formatted(urlOf(theirs), pool));
        }
        here = ours.connect().answeringPings();
        there = theirs.connect().answeringPings();
    }

    private static ReferenceServer startTheirs(String routes) {
        return ReferenceServer.start(CONF.formatted(routes, THEIRS));
    }

    private static String urlOf(TestServer server) {
        return "\"nats://127.0.0.1:" + server.clusterPort() + '"';
    }

    @BeforeEach
    void awaitRoutes() {
        here.send("SUB late.a 1\r\nSUB here 2\r\n");
        there.send("SUB there 1\r\n");
        awaitCrossing("here", there, here);
        awaitCrossing("there", here, there);
    }

    @AfterEach
    void stop() {
        here.close();
        there.close();
        ours.close();
        theirs.close();
    }

    private static void awaitCrossing(String subject, RawClient from, RawClient to) {
        Await.until("a message on " + subject, () -> {
            from.send("PUB " + subject + " 0\r\n\r\nPING\r\n").readUntil("PONG");
            return to.send("PING\r\n").readUntil("PONG").contains("MSG " + subject);
        });
    }

    @Test
    void shouldGetSubjectsThatAreExportedNow() throws IOException {
        theirs.reloadWith("late.>", "never");

        awaitCrossing("late.a", there, here);
    }

    @Test
    void shouldGoOnWithAnAccountThatIsPinnedNow() throws IOException {
        theirs.reloadWith("accounts: []", "accounts: [AC]");
        Await.until("a route of the account", () -> theirs.hasRouteOf("AC"));

        here.send("SUB here.too 3\r\n");
        there.send("SUB there.too 2\r\n");
        awaitCrossing("here.too", there, here);
        awaitCrossing("there.too", here, there);
        assertCrossesOnce("here", there, here);
        assertCrossesOnce("there", here, there);
    }

    private static void assertCrossesOnce(String subject, RawClient from, RawClient to) {
        from.send("PUB " + subject + " 4\r\nonce\r\nPUB " + subject + " 4\r\nlast\r\n");
        assertThat(to.readUntil("last")).containsOnlyOnce("once");
        assertThat(to.send("PING\r\n").readUntil("PONG")).doesNotContain("once");
    }
}
