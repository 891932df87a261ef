package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.client.NatsAuthCalloutAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.StaplingMode;
import dev.natsbroker.spring.callout.AuthCallout;
import dev.natsbroker.spring.callout.AuthDecision;
import dev.natsbroker.spring.callout.AuthRequest;
import dev.natsbroker.spring.callout.AuthorizedUser;
import io.nats.client.Connection;
import io.nats.client.NKey;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.context.ApplicationContext;

/** Operator mode, auth callout and proxies from properties alone, as clients see them. */
@SuppressWarnings("try") // close() of a jnats connection may throw InterruptedException
@Tag("full")
class TrustPropertiesTest {
    private static final String TIMEOUT = "authorization.timeout: " + LIMIT + "\n";

    private final NKey operator = NKey.createOperator(new SecureRandom());
    private final NKey account = NKey.createAccount(new SecureRandom());
    private final NKey user = NKey.createUser(new SecureRandom());

    TrustPropertiesTest() throws Exception {}

    /** What the server knows of the client, in JSON. */
    private static String userInfo(Options.Builder options) throws Exception {
        try (Connection client = Nats.connect(options.build())) {
            return new String(
                    client.request("$SYS.REQ.USER.INFO", new byte[0], LIMIT).getData(), StandardCharsets.UTF_8);
        }
    }

    /** On a socket, because jnats reports a refusal only after its connection timeout. */
    private static void assertRefused(ApplicationContext context, String login) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", BrokerYaml.broker(context).port())) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            BufferedReader lines =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            assertThat(lines.readLine()).startsWith("INFO");
            socket.getOutputStream()
                    .write(("CONNECT {" + login.replace('\'', '"') + "}\r\n").getBytes(StandardCharsets.UTF_8));
            assertThat(lines.readLine()).isEqualTo("-ERR 'Authorization Violation'");
        }
    }

    private Options.Builder userOf(NKey issuer, ApplicationContext context) throws Exception {
        return BrokerYaml.client(context)
                .authHandler(Nats.staticCredentials(Jwts.bearer(user, issuer).toCharArray(), user.getSeed()));
    }

    @Test
    void shouldAdmitThePinnedAccountsOfAnOperatorBesideAFile(@TempDir Path folder) throws Exception {
        NKey other = NKey.createAccount(new SecureRandom());
        NKey system = NKey.createAccount(new SecureRandom());
        BrokerYaml.application(TIMEOUT
                        + """
                config-file: %s
                operator: %s
                system-account: %s
                resolver: {type: full, dir: %s}
                resolver-pinned-accounts: [%s]
                resolver-preload:
                  %3$s: %s
                  %5$s: %s
                  %s: %s
                """.formatted(
                                        Files.writeString(folder.resolve("nats.conf"), "max_subs: 100"),
                                        Files.writeString(folder.resolve("operator.jwt"), Jwts.operator(operator)),
                                        Jwts.key(system),
                                        folder.resolve("accounts"),
                                        Jwts.key(account),
                                        Jwts.account(system, operator),
                                        Jwts.account(account, operator),
                                        Jwts.key(other),
                                        Jwts.account(other, operator)))
                .run(context -> {
                    assertThat(userInfo(userOf(account, context))).contains(Jwts.key(account));
                    assertRefused(context, "'jwt':'" + Jwts.bearer(user, other) + "'");
                    assertRefused(context, "");
                });
    }

    @Test
    void shouldLogClientsInAsTheSentinel() throws Exception {
        BrokerYaml.application(TIMEOUT
                        + """
                operator: %s
                resolver: MEMORY
                resolver-preload: {%s: %s}
                default-sentinel: %s
                """.formatted(
                                        Jwts.operator(operator),
                                        Jwts.key(account),
                                        Jwts.account(account, operator),
                                        Jwts.bearer(user, account)))
                .run(context -> assertThat(userInfo(BrokerYaml.client(context))).contains(Jwts.key(user)));
    }

    static class Doorkeeper {
        @AuthCallout
        AuthDecision decide(AuthRequest request) {
            return "alice".equals(request.credentials().username())
                    ? AuthorizedUser.in("APP").named("alice")
                    : AuthDecision.refuse("unknown");
        }
    }

    private String callout() throws Exception {
        return TIMEOUT + """
                accounts:
                  AUTH: {users: [{user: auth, password: secret}]}
                  APP: {}
                authorization.auth-callout: {issuer: %s, account: AUTH, auth-users: [auth]}
                """.formatted(Jwts.key(account));
    }

    @Test
    void shouldAskTheAuthCalloutOfTheSameApplication() throws Exception {
        BrokerYaml.application(callout() + "embedded: true\njetstream: false")
                .withConfiguration(
                        AutoConfigurations.of(NatsAutoConfiguration.class, NatsAuthCalloutAutoConfiguration.class))
                .withBean(Doorkeeper.class)
                .withPropertyValues(ClientFixture.properties())
                .withPropertyValues(
                        "nats.username=auth",
                        "nats.password=secret",
                        "nats.auth-callout.issuer-seed=" + String.valueOf(account.getSeed()))
                .run(context -> {
                    assertThat(userInfo(BrokerYaml.client(context).userInfo("alice", "x")))
                            .contains("\"user\":\"alice\"", "\"account\":\"APP\"");
                    assertRefused(context, "'user':'bob','pass':'x'");
                });
    }

    @Test
    void shouldNotStartWithoutTheLoginsThatPropertiesAskFor(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("nats.conf"), "authorization { timeout: 5 }");
        BrokerYaml.application(callout() + "config-file: " + file)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("nats.broker.authorization.auth-callout is set"));
        BrokerYaml.application("trusted-keys: " + Jwts.key(operator))
                .withBean(BrokerOptions.class, () -> ClientFixture.options().build())
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("nats.broker.trusted-keys is set"));
    }

    @Test
    void shouldRefuseAUserWhoHasToComeThroughAProxy() throws Exception {
        BrokerYaml.application(TIMEOUT + """
                proxies.trusted: [{key: %s}]
                accounts.A.users: [{user: office, password: a}, {user: device, password: b, proxy-required: true}]
                """.formatted(Jwts.key(user))).run(context -> {
            assertThat(userInfo(BrokerYaml.client(context).userInfo("office", "a")))
                    .contains("office");
            assertRefused(context, "'user':'device','pass':'b'");
        });
    }

    @Test
    void shouldNotDropAProxyRequirementOfAnotherSource() {
        assertThatThrownBy(() -> BrokerYaml.read(
                        BrokerYaml.source("authorization.users: [{user: device, password: b}]"),
                        BrokerYaml.source("authorization.users: [{proxy-required: true}]")))
                .hasStackTraceContaining("users[0].proxy-required");
    }

    @Test
    void shouldTakeTheFieldsOfABlockAsTheyAreWritten() {
        // when
        BrokerOptions options = BrokerYaml.read("""
                console.oidc: {issuer: "https://id.example", client-id: page, scope: ""}
                tls: {cert-file: server.pem, key-file: server.key, ocsp-peer: {verify: true, allowed-clockskew: -1s}}
                """);

        // then
        assertThat(options.console().oidc().scope()).isEmpty();
        assertThat(options.tls().ocspPeer().clockSkew()).isEqualTo(Duration.ofSeconds(-1));
    }

    @Test
    void shouldKeepOcspStaplingBesideAFile(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("nats.conf"), "max_subs: 100");

        BrokerOptions options = BrokerYaml.read("{tls.verify: true, ocsp.mode: must, config-file: " + file + "}");

        assertThat(options.tls().stapling()).isEqualTo(StaplingMode.MUST);
    }
}
