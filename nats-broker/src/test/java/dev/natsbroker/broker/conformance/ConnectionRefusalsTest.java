package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.monitoring.refusals.Counted.assertCounted;
import static dev.natsbroker.broker.refusal.RefusalCause.ACCOUNT_EXPIRED;
import static dev.natsbroker.broker.refusal.RefusalCause.ACCOUNT_NOT_LOADED;
import static dev.natsbroker.broker.refusal.RefusalCause.AUTH_CALLOUT_ABSENT;
import static dev.natsbroker.broker.refusal.RefusalCause.AUTH_CALLOUT_FAILED;
import static dev.natsbroker.broker.refusal.RefusalCause.CONNECTION_LIMIT;
import static dev.natsbroker.broker.refusal.RefusalCause.CREDENTIALS_ENDED;
import static dev.natsbroker.broker.refusal.RefusalCause.HANDSHAKE_ABANDONED;
import static dev.natsbroker.broker.refusal.RefusalCause.HANDSHAKE_FAILED;
import static dev.natsbroker.broker.refusal.RefusalCause.HANDSHAKE_RATE;
import static dev.natsbroker.broker.refusal.RefusalCause.LINK_REJECTED;
import static dev.natsbroker.broker.refusal.RefusalCause.LOGIN_REJECTED;
import static dev.natsbroker.broker.refusal.RefusalCause.LOGIN_TIMEOUT;
import static dev.natsbroker.broker.refusal.RefusalCause.LOGIN_UNDECIDED;
import static dev.natsbroker.broker.refusal.RefusalCause.PROTOCOL_VIOLATION;
import static dev.natsbroker.broker.refusal.RefusalCause.STALE_CONNECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.monitoring.findings.Finding;
import dev.natsbroker.broker.monitoring.findings.FindingKind;
import dev.natsbroker.broker.monitoring.findings.FindingSeverity;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connections and logins that are refused are counted, and become findings whose remedies work. */
@Tag("full")
class ConnectionRefusalsTest extends RefusalFixture {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final String CALLOUT = "authorization { timeout: 5, users: [{user: auth, password: auth}]\n"
            + "auth_callout { issuer: " + CalloutService.ISSUER.publicKey() + ", auth_users: [auth] } }";

    private RawClient silentService() {
        return client("\"user\":\"auth\",\"pass\":\"auth\"")
                .send("SUB $SYS.REQ.USER.AUTH 1\r\n")
                .expectSilenceUntilPong();
    }

    private void sendUntilClosed(int port, String text) {
        try (RawClient client = RawClient.dial(port)) {
            client.send(text).drainUntilClosed();
        }
    }

    private void logInAsStranger() {
        sendUntilClosed(server.port(), "CONNECT {\"user\":\"b\",\"pass\":\"s3cr3t\"}\r\n");
    }

    @Test
    void shouldCountClientsBeyondTheLimitOfTheirAccount() {
        String account = "accounts { A { users: [{user: a, password: p}], limits { max_connections: %d } } }";
        start("", account.formatted(1));
        RawClient first = client(USER);
        sendUntilClosed(server.port(), "CONNECT {" + USER + "}\r\n");

        server.reload(conf("", account.formatted(10)));
        client(USER);

        expectFinding(assertCounted(refusals(), CONNECTION_LIMIT), FindingKind.CONNECTIONS_REFUSED);
        assertThat(findingsOf("A")).hasSize(1);
        first.expectSilenceUntilPong();
        expectHealthyLater();
    }

    @Test
    void shouldFindTheTenthRejectedLoginAndShowItOnlyToTheOperator() {
        start("", user(""));
        repeat(9, this::logInAsStranger);
        expectHealthy();
        logInAsStranger();

        Finding finding = expectFinding(assertCounted(refusals(), LOGIN_REJECTED), FindingKind.LOGINS_FAILING);
        assertThat(finding.title()).endsWith("has rejected 10 logins");
        assertThat(finding.cause()).contains("127.0.0.1").doesNotContain("s3cr3t");
        assertThat(findingsOf("$G")).isEmpty();
        client(USER);
        expectHealthyLater();
    }

    @Test
    void shouldNotAddUpOccasionalTypingErrors() {
        start("", user(""));
        repeat(20, () -> {
            logInAsStranger();
            server.advance(Duration.ofMinutes(5));
        });

        assertThat(refusals().total(LOGIN_REJECTED)).isEqualTo(20);
        expectHealthy();
    }

    @Test
    void shouldCountClientsThatNeverLogIn() {
        start("", user(""));
        RawClient silent = keep(server.open());
        server.advance(Duration.ofSeconds(10));

        silent.expect("-ERR 'Authentication Timeout'\r\n");
        assertCounted(refusals(), LOGIN_TIMEOUT);
    }

    @Test
    void shouldBlameAnAbsentAuthCalloutAndNotTheClients() throws IOException {
        start("", CALLOUT);
        repeat(10, this::logInAsStranger);

        Refusal refusal = assertCounted(refusals(), AUTH_CALLOUT_ABSENT);
        assertThat(expectFinding(refusal, FindingKind.AUTH_CALLOUT_FAILING).severity())
                .isEqualTo(FindingSeverity.PROBLEM);
        server.advance(Duration.ofMinutes(1));
        assertThat(expectFinding(refusal, FindingKind.AUTH_CALLOUT_FAILING).severity())
                .isEqualTo(FindingSeverity.WARNING);

        try (CalloutService service = new CalloutService(
                server, false, request -> new CalloutService.Grant("'aud':'$G'", "", CalloutService.ISSUER))) {
            client("\"user\":\"b\",\"pass\":\"s3cr3t\"");
            assertThat(service.requests()).hasSize(1);
        }
        expectHealthyLater();
    }

    @Test
    void shouldBlameAnAuthCalloutThatRespondsWithNonsense() {
        start("", CALLOUT);
        RawClient service = silentService();
        repeat(10, () -> {
            RawClient stranger = keep(server.open()).sendConnect("\"user\":\"b\"");
            String reply = service.readLine().split(" ", -1)[3];
            service.readLine();
            service.send("PUB " + reply + " 2\r\nno\r\n");
            stranger.expect(VIOLATION);
        });

        expectFinding(assertCounted(refusals(), AUTH_CALLOUT_FAILED), FindingKind.AUTH_CALLOUT_FAILING);
    }

    @Test
    void shouldNotBlameAClientForASilentAuthCallout() {
        start("", CALLOUT);
        RawClient service = silentService();
        RawClient stranger = keep(server.open());
        server.advance(Duration.ofSeconds(1));
        stranger.sendConnect("\"user\":\"b\"");
        service.readLine();
        server.advance(Duration.ofSeconds(4));

        assertThat(stranger.readUntilClosed()).endsWith("-ERR 'Authentication Timeout'\r\n");
        assertCounted(refusals(), LOGIN_UNDECIDED);
        assertThat(refusals().total(LOGIN_TIMEOUT)).isZero();
    }

    private static String operated(String accountClaims, String accountNats) {
        return "operator: %s\nsystem_account: %s\nresolver: MEMORY\nresolver_preload {\n%s: %s\n%s: %s\n}"
                .formatted(
                        Tokens.operator(OPERATOR, ""),
                        SYSTEM.publicKey(),
                        SYSTEM.publicKey(),
                        Tokens.account(OPERATOR, SYSTEM, "", ""),
                        ACCOUNT.publicKey(),
                        Tokens.account(OPERATOR, ACCOUNT, accountClaims, accountNats));
    }

    private static String bearer(String claims) {
        return "\"jwt\":\"" + Tokens.user(ACCOUNT, Tokens.key(NKey.Type.USER), claims, "'bearer_token':true") + '"';
    }

    private static String expiringIn(int seconds) {
        return "'exp':" + (EmbeddedServer.START.getEpochSecond() + seconds);
    }

    @Test
    void shouldBlameAnExpiredAccountAndNotItsUsers() {
        server = keep(EmbeddedServer.start(operated(expiringIn(1), "")));
        server.advance(Duration.ofSeconds(2));
        String login = bearer("");
        repeat(10, () -> sendUntilClosed(server.port(), "CONNECT {" + login + "}\r\n"));

        assertThat(assertCounted(refusals(), ACCOUNT_EXPIRED).text()).contains(ACCOUNT.publicKey());
        assertThat(findingsOf(""))
                .extracting(Finding::kind)
                .contains(FindingKind.ACCOUNT_UNAVAILABLE)
                .doesNotContain(FindingKind.LOGINS_FAILING);

        server.reload(operated("", ""));
        client(login);
        expectHealthyLater();
    }

    @Test
    void shouldCountCredentialsThatEndWithoutAFinding() {
        server = keep(EmbeddedServer.start(operated("", "")));
        RawClient client = client(bearer(expiringIn(1)));
        server.advance(Duration.ofSeconds(1));

        client.drainUntilClosed();
        assertCounted(refusals(), CREDENTIALS_ENDED);
        expectHealthy();
    }

    @Test
    void shouldCountAPartOfAnAccountThatCannotBeUsed() {
        String imported = "{'account':'" + SYSTEM.publicKey() + "','subject':'svc','type':'service'}";
        server = keep(EmbeddedServer.start(operated("", "'imports':[" + imported + ',' + imported + ']')));

        expectFinding(assertCounted(refusals(), ACCOUNT_NOT_LOADED), FindingKind.ACCOUNT_UNAVAILABLE);
        server.reload(operated("", ""));
        expectHealthyLater();
    }

    private static String tls(String more) {
        return "tls { cert_file: '%s', key_file: '%s', %s }"
                .formatted(TlsFiles.path("server-ec.pem"), TlsFiles.path("server-ec-key.pem"), more);
    }

    @Test
    void shouldFindFailingHandshakesButNotProbes() {
        server = keep(EmbeddedServer.start(tls("")));
        repeat(10, () -> server.open().close());
        assertCounted(refusals(), HANDSHAKE_ABANDONED);
        assertThat(findingsOf("")).extracting(Finding::kind).doesNotContain(FindingKind.HANDSHAKES_FAILING);

        repeat(10, () -> sendUntilClosed(server.port(), "\u0016\u0003\u0001\u0000\u0004\u0001\u0000\u0000\u0000"));
        assertCounted(refusals(), HANDSHAKE_FAILED);
        assertThat(findingsOf("")).extracting(Finding::kind).contains(FindingKind.HANDSHAKES_FAILING);
    }

    @Test
    void shouldCountHandshakesBeyondTheRate() {
        server = keep(EmbeddedServer.start(tls("connection_rate_limit: 1")));
        keep(server.open());
        keep(server.open()).drainUntilClosed();

        assertCounted(refusals(), HANDSHAKE_RATE);
    }

    @Test
    void shouldCountViolationsOfEachProtocol() {
        start("", "leafnodes { listen: '127.0.0.1:-1' }");
        repeat(10, () -> sendUntilClosed(server.port(), "CONNECT {}\r\nGET / HTTP/1.1\r\n"));
        repeat(3, () -> sendUntilClosed(server.mqttPort(), "\u0010\u0003\u0000\u0001a"));
        repeat(3, () -> sendUntilClosed(server.leafNodePort(), "CONNECT {nonsense\r\n"));

        expectFinding(assertCounted(refusals(), PROTOCOL_VIOLATION), FindingKind.CONNECTIONS_REFUSED);
        assertThat(refusals().total(PROTOCOL_VIOLATION)).isEqualTo(16);
    }

    @Test
    void shouldCountAClientAtThePortOfRoutes() {
        server = keep(EmbeddedServer.start("cluster { name: C, listen: '127.0.0.1:-1' }"));
        sendUntilClosed(server.clusterPort(), "CONNECT {\"lang\":\"java\"}\r\n");

        assertThat(assertCounted(refusals(), LINK_REJECTED).party()).isEqualTo("Router 127.0.0.1");
    }

    @Test
    void shouldCountAStaleClientWithoutAFinding() {
        start("", "ping_interval: 10s", "ping_max: 1");
        client();
        repeat(4, () -> server.advance(Duration.ofSeconds(10)));

        assertCounted(refusals(), STALE_CONNECTION);
        expectHealthy();
    }
}
