package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static dev.natsbroker.broker.conformance.OperatedServer.full;
import static dev.natsbroker.broker.conformance.OperatedServer.limits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What a new JWT of an account changes, and what it must leave alone. */
class PushedAccountTest {
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final String BEARER = Tokens.user(ACCOUNT, USER, "", "'bearer_token':true");
    private static final String STORAGE = "'mem_storage':-1,'disk_storage':-1,'streams':-1,'consumer':-1";

    private OperatedServer operated;

    @BeforeEach
    void start(@TempDir Path folder) {
        operated = new OperatedServer(full(folder.resolve("accounts")) + "\njetstream { store_dir: '" + folder + "' }");
        operated.push(ACCOUNT, limits(STORAGE));
    }

    @AfterEach
    void stop() {
        operated.close();
    }

    private JetStreamWire connect() {
        return new JetStreamWire(
                operated.server(), "\"jwt\":\"" + BEARER + '"', "\"headers\":true", "\"no_responders\":true");
    }

    @Test
    void shouldApplyNewDefaultPermissionsToWhoHasNoneOfItsOwn() {
        RawClient heir = operated.logIn(ACCOUNT).send("SUB a 1\r\n").expectSilenceUntilPong();
        RawClient own = operated.logIn(Tokens.user(ACCOUNT, USER, "", "'pub':{'allow':['b']}"));

        operated.push(ACCOUNT, "'default_permissions':{'pub':{'deny':['b']},'sub':{'deny':['a']}}");

        assertThat(heir.readLine()).startsWith("-ERR 'Permissions Violation for Subscription to \"a\"");
        heir.send("PUB b 0\r\n\r\n").expect("-ERR 'Permissions Violation for Publish to \"b\"'\r\n");
        own.send("PUB b 0\r\n\r\n").expectSilenceUntilPong();
    }

    @Test
    @Tag("full")
    void shouldEndTheAuthCalloutWhenTheAccountNamesNone() {
        String service = Tokens.key(NKey.Type.USER).publicKey();
        operated.logIn(ACCOUNT).close();
        operated.push(ACCOUNT, "'authorization':{'auth_users':['" + service + "']}");

        operated.push(ACCOUNT, "");

        operated.logIn(ACCOUNT);
    }

    @Test
    void shouldKeepStoringUnderALowerLimitOfConnections() {
        try (JetStreamWire client = connect()) {
            client.stream("S", "");

            operated.push(ACCOUNT, limits(STORAGE + ",'conn':1"));

            assertThat(client.publish("S.a", "")).contains("\"seq\":1");
        }
    }

    @Test
    void shouldKeepStoringAfterNewExports() {
        try (JetStreamWire client = connect()) {
            client.stream("S", "");

            operated.push(ACCOUNT, limits(STORAGE) + ",'exports':[{'subject':'S.>','type':'service'}]");

            assertThat(client.publish("S.a", "")).contains("\"seq\":1");
        }
    }

    @Test
    @Tag("full")
    void shouldStoreAgainWhenAnExpiredAccountIsRenewed() {
        try (JetStreamWire client = connect()) {
            client.stream("S", "");
        }
        RawClient witness = operated.logIn(ACCOUNT);
        operated.offer(Tokens.account(OPERATOR, ACCOUNT, "'exp':" + (operated.now() + 2), limits(STORAGE)));
        operated.server().advance(Duration.ofSeconds(2));
        assertThat(witness.readUntilClosed()).contains("Account Authentication Expired");

        operated.push(ACCOUNT, limits(STORAGE));

        try (JetStreamWire client = connect()) {
            assertThat(client.publish("S.a", "")).contains("\"seq\":1");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 31, 1L << 32, (1L << 32) + 1})
    @Tag("full")
    void shouldNotTruncateLimitsBeyond32Bits(long limit) {
        String sizes = "'subs':" + limit + ",'payload':" + limit;
        operated.push(ACCOUNT, limits(sizes + ",'conn':" + limit + ",'leaf':" + limit));
        operated.logIn(ACCOUNT);

        RawClient client = operated.logIn(Tokens.user(ACCOUNT, USER, "", sizes));

        client.send("SUB a 1\r\nSUB b 2\r\nPUB b 2\r\nok\r\n").expect("MSG b 2 2\r\nok\r\n");
    }

    @Test
    void shouldDeleteAnAccountByARequestWithHeaders() {
        String request =
                Tokens.sign(OPERATOR, OPERATOR.publicKey(), "", "", "'accounts':['" + ACCOUNT.publicKey() + "']");

        JsonNode answer =
                operated.system().ask("$SYS.REQ.CLAIMS.DELETE", request, "X: y").json();

        assertThat(answer.at("/data/message").asString("")).isEqualTo("deleted 1 accounts");
    }

    @Test
    void shouldKeepTheJwtOfAUserOutOfAdvisories() {
        try (JetStreamWire listener = connect()) {
            int advisories = listener.listen("$JS.EVENT.ADVISORY.API");

            operated.logIn(ACCOUNT).send("PUB $JS.API.STREAM.CREATE.S in 12\r\n{\"name\":\"S\"}\r\n");

            assertThat(listener.next(advisories).json().path("client").propertyNames())
                    .contains("acc")
                    .doesNotContain("jwt");
        }
    }

    @Test
    void shouldKeepTheJwtOfABearerOutOfClosedConnections() {
        int events = operated.system().listen("$SYS.ACCOUNT." + ACCOUNT.publicKey() + ".DISCONNECT");
        operated.logIn(BEARER).close();
        operated.system().next(events);

        Await.until("the closed connection is listed", () -> closedConnections().contains("\"cid\""));

        assertThat(closedConnections()).doesNotContain(BEARER);
    }

    private String closedConnections() {
        return operated.system()
                .ask("$SYS.REQ.SERVER.PING.CONNZ", "{'auth':true,'state':1}")
                .payload();
    }
}
