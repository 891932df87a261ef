package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.SYSTEM;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.sun.net.httpserver.HttpServer;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which files of operator mode start a server, as with nats-server 2.15.1. */
class OperatorFilesTest {
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey SIGNING = Tokens.key(NKey.Type.ACCOUNT);
    private static final String BEARER = "'bearer_token':true";
    private static final String REJECTED = "-ERR 'Authorization Violation'";

    @TempDir
    private Path folder;

    private static TestServer start(String operator, String conf) {
        return TestServer.start(
                "operator: " + operator,
                "system_account: " + SYSTEM.publicKey(),
                "authorization { timeout: 20 }",
                conf);
    }

    private static String preload(String ofAccount) {
        return "\nresolver_preload {\n" + SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", "") + '\n'
                + ACCOUNT.publicKey() + ": " + Tokens.account(OPERATOR, ACCOUNT, "", ofAccount) + "\n}\n";
    }

    private static String logIn(TestServer server, NKey account) {
        return answerTo(server, "\"jwt\":\"" + Tokens.user(account, USER, "", BEARER) + '"');
    }

    private static String answerTo(TestServer server, String... fields) {
        try (RawClient client = server.connect(fields)) {
            return client.send("PING\r\n").readLine();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"{ type: MEM }", "{ type: memory }", "{ type: MEM, dir: unused, comment: ignored }"})
    void shouldStartWithAMemoryResolver(String resolver) {
        try (TestServer server = start(Tokens.operator(OPERATOR, ""), "resolver " + resolver + preload(""))) {
            assertThat(logIn(server, ACCOUNT)).isEqualTo("PONG");
        }
    }

    @Test
    void shouldStartWithAnOperatorOfVersion1() {
        NKey root = Tokens.key(NKey.Type.OPERATOR);
        String operator =
                Tokens.signVersion1(root, root, "operator", "", "'signing_keys':['" + OPERATOR.publicKey() + "']");

        try (TestServer server = start(operator, "resolver: MEMORY" + preload(""))) {
            assertThat(logIn(server, ACCOUNT)).isEqualTo("PONG");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"full", "cache"})
    void shouldGetTheSystemAccountFromAnotherServer(String type) {
        String operator = Tokens.operator(OPERATOR, "");
        String cluster = "\ncluster { name: C, listen: \"127.0.0.1:-1\", routes: [%s] }";
        try (TestServer first = start(
                        operator, OperatedServer.full(folder.resolve("1")) + preload("") + cluster.formatted(""));
                TestServer empty = start(
                        operator,
                        "resolver { type: " + type + ", dir: '" + folder.resolve("2") + "' }"
                                + cluster.formatted("\"nats://127.0.0.1:" + first.clusterPort() + '"'))) {
            Await.until(
                    "a login to the system account", () -> logIn(empty, SYSTEM).equals("PONG"));
            Await.until(
                    "a login to another account", () -> logIn(empty, ACCOUNT).equals("PONG"));
        }
    }

    @Test
    void shouldAdmitNobodyToASystemAccountWhoseJwtIsMissing() {
        assumeFalse(TestServer.isReference(), "nats-server admits those whom the account's own key has signed");

        try (TestServer server = start(Tokens.operator(OPERATOR, ""), OperatedServer.full(folder))) {
            assertThat(logIn(server, SYSTEM)).isEqualTo(REJECTED);
            assertThat(answerTo(server)).isEqualTo(REJECTED);
        }
    }

    @Test
    void shouldAskTheAccountServerOfTheOperatorIfThereIsNoResolver() throws IOException {
        HttpServer web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        web.createContext("/jwt/v1/accounts", exchange -> {
            boolean isSystem = exchange.getRequestURI().getPath().endsWith(SYSTEM.publicKey());
            byte[] token = Tokens.account(OPERATOR, isSystem ? SYSTEM : ACCOUNT, "", "")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, token.length);
            exchange.getResponseBody().write(token);
            exchange.close();
        });
        web.start();
        String url =
                "'account_server_url':'http://127.0.0.1:" + web.getAddress().getPort() + "/jwt/v1'";

        try (TestServer server = start(Tokens.operator(OPERATOR, url), "")) {
            assertThat(logIn(server, ACCOUNT)).isEqualTo("PONG");
        } finally {
            web.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAdmitByAScopedSentinelIfItsScopeMakesItABearer(boolean isBearer) {
        String scope = "'signing_keys':[{'kind':'user_scope','key':'" + SIGNING.publicKey()
                + "','template':{'bearer_token':" + isBearer + "}}]";
        String sentinel =
                Tokens.sign(SIGNING, USER.publicKey(), "user", "", "'issuer_account':'" + ACCOUNT.publicKey() + "'");

        try (TestServer server = start(
                Tokens.operator(OPERATOR, ""), "resolver: MEMORY" + preload(scope) + "default_sentinel: " + sentinel)) {
            assertThat(answerTo(server)).isEqualTo(isBearer ? "PONG" : REJECTED);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"authorization { token: t }", "authorization { user: u, password: p }"})
    void shouldAdmitNobodyByASecretBesideAnOperator(String conf) {
        try (TestServer server = start(Tokens.operator(OPERATOR, ""), "resolver: MEMORY" + preload("") + conf)) {
            assertThat(answerTo(server, "\"auth_token\":\"t\"")).isEqualTo(REJECTED);
            assertThat(answerTo(server, "\"user\":\"u\"", "\"pass\":\"p\"")).isEqualTo(REJECTED);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "authorization { auth_callout { issuer: ACCOUNT, auth_users: [u] } }|do not allow authorization callouts",
                "authorization { users: [{user: u, password: p}] }|operators do not allow users to be configured",
                "authorization { users: [{nkey: USER}] }|operators do not allow users to be configured",
                "accounts { ACCOUNT { users: [{user: u, password: p}] } }|operators do not allow Accounts",
                "no_auth_user: u|no_auth_user not compatible with Trusted Operator",
                "websocket { listen: \"127.0.0.1:-1\", no_tls: true, no_auth_user: u }|not compatible with Trusted Operator",
                "trusted_keys: [OPERATOR]|conflicting options for 'TrustedKeys' and 'TrustedOperators'",
                "leafnodes { listen: \"127.0.0.1:-1\", authorization { users: [{user: a, password: a}, {user: b, password: b}] } }|does not allow specifying users",
                "leafnodes { listen: \"127.0.0.1:-1\", authorization { user: a, password: a, account: APP } }|non account nkeys"
            })
    void shouldNotStartWithOtherLoginsBesideAnOperator(String conf, String problem) {
        String filled = conf.replace("ACCOUNT", ACCOUNT.publicKey())
                .replace("USER", USER.publicKey())
                .replace("OPERATOR", OPERATOR.publicKey());

        assertThatThrownBy(() -> start(Tokens.operator(OPERATOR, ""), "resolver: MEMORY" + preload("") + filled)
                        .close())
                .hasMessageContaining(problem);
    }

    @ParameterizedTest
    @CsvSource({
        "system_account, ACCOUNT, must be identical",
        "assert_server_version, 2.99.0, 99",
        "assert_server_version, 2, <major>"
    })
    void shouldNotStartAgainstTheClaimsOfTheOperator(String claim, String value, String problem) {
        String operator =
                Tokens.operator(OPERATOR, "'" + claim + "':'" + value.replace("ACCOUNT", ACCOUNT.publicKey()) + "'");

        assertThatThrownBy(
                        () -> start(operator, "resolver: MEMORY" + preload("")).close())
                .hasMessageContaining(problem);
    }

    @Test
    void shouldNotStartWithARemoteThatNamesNoAccount() throws IOException {
        try (ServerSocket hub = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String remote = "leafnodes { remotes: [{url: \"nats://127.0.0.1:" + hub.getLocalPort() + "\"}] }";

            assertThatThrownBy(() -> start(Tokens.operator(OPERATOR, ""), "resolver: MEMORY" + preload("") + remote)
                            .close())
                    .hasMessageContaining("operator mode requires account nkeys in remotes");
        }
    }

    @Test
    void shouldStartIfTheOperatorAsksForAnEarlierVersion() {
        start(Tokens.operator(OPERATOR, "'assert_server_version':'2.9.30'"), "resolver: MEMORY" + preload(""))
                .close();
    }
}
