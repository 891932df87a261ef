package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.config.ResolverLimits;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Accounts that a web server has, as with nats-server 2.15.1. */
@Tag("full")
class AccountUrlTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey EXPORTER = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey IMPORTER = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey OTHER = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);
    private static final String ENDLESS = "endless";
    private static final String SILENT = "silent";

    private final Map<String, String> accounts = new ConcurrentHashMap<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final CountDownLatch end = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HttpServer web;

    @BeforeEach
    void startWeb() throws IOException {
        web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        web.setExecutor(threads);
        web.createContext("/jwt/", this::answer);
        web.start();
        accounts.put("", "here");
        accounts.put(SYSTEM.publicKey(), Tokens.account(OPERATOR, SYSTEM, "", ""));
        accounts.put(
                EXPORTER.publicKey(),
                Tokens.account(OPERATOR, EXPORTER, "", "'exports':[{'name':'e','subject':'news','type':'stream'}]"));
        accounts.put(
                IMPORTER.publicKey(),
                Tokens.account(
                        OPERATOR,
                        IMPORTER,
                        "",
                        "'imports':[{'name':'e','subject':'news','type':'stream','account':'" + EXPORTER.publicKey()
                                + "'}]"));
    }

    @AfterEach
    void stopWeb() {
        end.countDown();
        web.stop(0);
        threads.shutdownNow();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String account = path.substring(path.lastIndexOf('/') + 1);
        asked.add(account);
        String token = accounts.get(account);
        if (token == null) {
            exchange.sendResponseHeaders(404, -1);
        } else if (token.equals(ENDLESS)) {
            exchange.sendResponseHeaders(200, 0);
            writeForever(exchange.getResponseBody());
        } else if (token.equals(SILENT)) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
            awaitEnd();
        } else {
            byte[] body = (token + '\n').getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
        exchange.close();
    }

    private void writeForever(OutputStream body) {
        byte[] letters = "e".repeat(64 << 10).getBytes(StandardCharsets.UTF_8);
        try {
            while (end.getCount() > 0) {
                body.write(letters);
            }
        } catch (IOException closed) {
            // the server has had enough
        }
    }

    private void awaitEnd() {
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private TestServer start() {
        return start(20);
    }

    private TestServer start(int timeoutSeconds, String... more) {
        return TestServer.start(String.join("\n", more), conf(timeoutSeconds));
    }

    private String conf(int timeoutSeconds) {
        return String.join(
                "\n",
                "operator: " + Tokens.operator(OPERATOR, ""),
                "system_account: " + SYSTEM.publicKey(),
                "authorization { timeout: " + timeoutSeconds + " }",
                "resolver: URL(" + (web instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                        + web.getAddress().getPort() + "/jwt)");
    }

    private static String login(NKey account) {
        return "\"jwt\":\"" + Tokens.user(account, USER, "", "'bearer_token':true") + "\"";
    }

    private static boolean canLogIn(TestServer server, NKey account) {
        RawClient client = server.connect(login(account)).send("PING\r\n");
        String answer = client.readLine();
        if (answer.equals("PING")) { // a nats-server has waited for so long
            answer = client.readLine();
        }
        assertThat(answer).isIn("PONG", "-ERR 'Authorization Violation'");
        client.close();
        return answer.equals("PONG");
    }

    @Test
    void shouldAskForAnAccountOnce() {
        try (TestServer server = start()) {
            assertThat(asked).startsWith("", SYSTEM.publicKey());
            asked.clear();

            assertThat(canLogIn(server, EXPORTER)).isTrue();
            assertThat(canLogIn(server, EXPORTER)).isTrue();

            assertThat(asked).containsExactly(EXPORTER.publicKey());
        }
    }

    @Test
    void shouldFindTheAccountsFromWhichAnotherImports() {
        try (TestServer server = start()) {
            RawClient importer =
                    server.connect(login(IMPORTER)).send("SUB news 1\r\n").expectSilenceUntilPong();
            RawClient exporter = server.connect(login(EXPORTER));

            exporter.send("PUB news 0\r\n\r\n").expectSilenceUntilPong();

            importer.expect("MSG news 1 0\r\n\r\n");
            importer.close();
            exporter.close();
        }
    }

    /** {@code foreign} is an account that somebody else has signed, {@code another} the token of another account. */
    @ParameterizedTest
    @ValueSource(strings = {"missing", "nonsense", "foreign", "another", ENDLESS})
    void shouldTurnAwayUsersOfAccountsThatItCannotGet(String wrong) {
        try (TestServer server = start()) {
            switch (wrong) {
                case "missing" -> accounts.remove(OTHER.publicKey());
                case "foreign" ->
                    accounts.put(OTHER.publicKey(), Tokens.account(Tokens.key(NKey.Type.OPERATOR), OTHER, "", ""));
                case "another" -> accounts.put(OTHER.publicKey(), accounts.get(EXPORTER.publicKey()));
                default -> accounts.put(OTHER.publicKey(), wrong);
            }

            assertThat(canLogIn(server, OTHER)).isFalse();

            assertThat(canLogIn(server, EXPORTER)).isTrue();
            accounts.put(OTHER.publicKey(), Tokens.account(OPERATOR, OTHER, "", ""));
            assertThat(canLogIn(server, OTHER)).isTrue();
        }
    }

    @Test
    void shouldTakeNewsOfKnownAccountsOnly() {
        try (TestServer server = start()) {
            // given
            JetStreamWire operator = new JetStreamWire(server, login(SYSTEM));
            RawClient client = server.connect(login(EXPORTER)).expectSilenceUntilPong();

            // when
            String known =
                    update(operator, EXPORTER, "'revocations':{'" + USER.publicKey() + "':" + Tokens.SIGNED + "}");
            String unknown = update(operator, IMPORTER, "");

            // then
            assertThat(known).isEqualTo("jwt updated");
            assertThat(unknown).isEqualTo("jwt update skipped");
            client.expect("-ERR 'User Authentication Revoked'\r\n").close();
            operator.close();
        }
    }

    private static String update(JetStreamWire operator, NKey account, String claims) {
        return operator.ask(
                        "$SYS.REQ.ACCOUNT." + account.publicKey() + ".CLAIMS.UPDATE",
                        Tokens.account(OPERATOR, account, "", claims))
                .json()
                .path("data")
                .path("message")
                .stringValue();
    }

    @Test
    void shouldFindTheStreamsOfAnAccountAfterARestart(@TempDir Path folder) {
        // given
        String storage =
                "'limits':{'subs':-1,'data':-1,'payload':-1,'imports':-1,'exports':-1,'wildcards':true,'conn':-1,"
                        + "'leaf':-1,'mem_storage':-1,'disk_storage':-1,'streams':-1,'consumer':-1}";
        accounts.put(OTHER.publicKey(), Tokens.account(OPERATOR, OTHER, "", storage));
        String store = "jetstream { store_dir: '" + folder + "' }";
        String[] fields = {login(OTHER), "\"headers\":true", "\"no_responders\":true"};
        try (TestServer server = start(20, store)) {
            JetStreamWire js = new JetStreamWire(server, fields);
            js.stream("S", "'storage':'file'");
            js.publish("S.a", "kept");
            js.close();
        }

        // when
        try (TestServer server = start(20, store)) {
            JetStreamWire js = new JetStreamWire(server, fields);

            // then
            assertThat(js.stored("S", 1).payload()).isEqualTo("kept");
            js.close();
        }
    }

    /** A client that waits in vain is turned away before its time to log in is over. */
    @Test
    void shouldNotWaitForever() {
        try (TestServer server = start(2)) {
            accounts.put(OTHER.publicKey(), SILENT);

            assertThat(canLogIn(server, OTHER)).isFalse();
        }
    }

    @Test
    void shouldAskAgainWithAReload() {
        // given
        OperatorOptions operator = new OperatorOptions(
                List.of(),
                List.of(OPERATOR.publicKey()),
                Map.of(),
                null,
                URI.create("http://127.0.0.1:" + web.getAddress().getPort() + "/jwt/"),
                false,
                null,
                null,
                Set.of(),
                ResolverLimits.DEFAULTS);
        try (NatsBroker broker = NatsBroker.start(BrokerOptions.builder()
                .listen(listen -> listen.host("127.0.0.1").port(-1))
                .authorization(authorization -> authorization.operator(operator).timeout(Duration.ofSeconds(20)))
                .build())) {
            RawClient revoked =
                    RawClient.connect(broker.port(), login(EXPORTER)).expectSilenceUntilPong();
            RawClient deleted =
                    RawClient.connect(broker.port(), login(IMPORTER)).expectSilenceUntilPong();
            String revocation = "'revocations':{'" + USER.publicKey() + "':" + Tokens.SIGNED + "}";
            accounts.put(EXPORTER.publicKey(), Tokens.account(OPERATOR, EXPORTER, "", revocation));
            accounts.remove(IMPORTER.publicKey());

            // when
            broker.reload(broker.options());

            // then
            assertThat(revoked.readLine()).isEqualTo("-ERR 'User Authentication Revoked'");
            assertThat(deleted.readLine()).startsWith("-ERR");
            revoked.close();
            deleted.close();
        }
    }

    @Test
    void shouldNotStartIfNobodyAnswers() {
        accounts.remove("");

        assertThatThrownBy(this::start)
                .hasMessageContaining("could not fetch <\"http://127.0.0.1:"
                        + web.getAddress().getPort() + "/jwt");
    }

    @Test
    void shouldLetUsersOnlyIntoPinnedAccounts() {
        try (TestServer server = start(20, "resolver_pinned_accounts: [" + IMPORTER.publicKey() + "]")) {
            assertThat(canLogIn(server, IMPORTER)).isTrue();
            assertThat(canLogIn(server, SYSTEM)).isTrue();
            assertThat(canLogIn(server, EXPORTER)).isFalse();
            assertThat(canLogIn(server, OTHER)).isFalse();
            assertThat(asked).doesNotContain(OTHER.publicKey());
        }
        assertThatThrownBy(() -> start(20, "resolver_pinned_accounts: x"))
                .hasMessageContaining("pinned account key \"x\" is not a valid public account nkey");
    }

    @Test
    void shouldAskWithTheCertificatesOfTheResolver() throws IOException {
        demandCertificates();
        String own =
                "cert_file: '" + TlsFiles.path("client.pem") + "', key_file: '" + TlsFiles.path("client-key.pem") + "'";
        String authority = "ca_file: '" + TlsFiles.path("ca.pem") + "'";

        for (String trust : List.of(authority, "insecure: true")) {
            try (TestServer server = start(20, "resolver_tls { " + own + ", " + trust + " }")) {
                assertThat(canLogIn(server, EXPORTER)).isTrue();
            }
        }
        for (String half : List.of(own, authority)) {
            assertThatThrownBy(() -> start(2, "resolver_tls { " + half + " }")).hasMessageContaining("could not fetch");
        }
    }

    private void demandCertificates() throws IOException {
        web.stop(0);
        HttpsServer secure = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(TlsFiles.client("server-ec")) {
            @Override
            public void configure(HttpsParameters connection) {
                SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
                parameters.setNeedClientAuth(true);
                connection.setSSLParameters(parameters);
            }
        });
        web = secure;
        web.setExecutor(threads);
        web.createContext("/jwt/", this::answer);
        web.start();
    }

    @Test
    void shouldTraceAsTheTokenOfAnAccountSays() {
        accounts.put(OTHER.publicKey(), Tokens.account(OPERATOR, OTHER, "", "'trace':{'dest':'reports'}"));
        try (TestServer server = start();
                RawClient client = server.connect(login(OTHER), "\"headers\":true")) {
            client.send("SUB reports 1\r\nHPUB x" + TraceClient.body("traceparent: 00-4bf9-00f0-01"));

            assertThat(client.readLine()).startsWith("MSG reports 1 ");
        }
    }

    @Test
    void shouldFetchFromAnotherUrlAfterAReload() {
        List<String> moved = new CopyOnWriteArrayList<>();
        web.createContext("/new/", exchange -> {
            moved.add(exchange.getRequestURI().getPath());
            answer(exchange);
        });
        try (TestServer server = start()) {
            server.reload(conf(20).replace("/jwt)", "/new)"));

            assertThat(canLogIn(server, EXPORTER)).isTrue();
            assertThat(moved).contains("/new/" + EXPORTER.publicKey());
        }
    }

    @Test
    void shouldKeepItsUrlIfTheNewOneDoesNotAnswerOrTheTypeChanges() {
        try (TestServer server = EmbeddedServer.start(conf(20))) {
            assertThatThrownBy(() -> server.reload(conf(20).replace("/jwt)", "/none)")))
                    .hasMessageContaining("could not fetch");
            server.reload(conf(20).replaceFirst("resolver: .*", "resolver { type: cache }"));

            assertThat(canLogIn(server, EXPORTER)).isTrue();
        }
    }
}
