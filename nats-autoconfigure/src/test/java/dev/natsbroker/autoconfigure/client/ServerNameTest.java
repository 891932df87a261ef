package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.broker.NatsBrokerAutoConfiguration;
import dev.natsbroker.autoconfigure.health.NatsHealthIndicator;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.core.ConnectionSettings;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.StartupMode;
import io.nats.client.AuthenticationException;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.NatsServerPool;
import io.nats.client.impl.SocketDataPort;
import io.nats.client.support.NatsInetAddress;
import io.nats.client.support.NatsInetAddressProvider;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Which servers get an application's login. Every name resolves to loopback addresses, through jnats' own resolver hook. */
@SuppressWarnings("try") // close() of a jnats connection may throw InterruptedException
@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class ServerNameTest {
    private static final String V4 = "127.0.0.1";
    private static final String V6 = "::1";
    private static final Path FILES = Path.of("src/test/resources/names");
    private static final SslBundle TRUST =
            SslBundle.of(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificate("classpath:names/ca.pem")));

    private final Map<String, List<String>> hosts = new ConcurrentHashMap<>();
    private final List<AutoCloseable> started = new ArrayList<>();

    @BeforeEach
    void resolveToLoopback() {
        NatsInetAddress.setProvider(new NatsInetAddressProvider() {
            @Override
            public InetAddress[] getAllByName(String host) throws UnknownHostException {
                List<InetAddress> addresses = new ArrayList<>();
                for (String address : hosts.getOrDefault(host, List.of(V4))) {
                    addresses.add(InetAddress.getByName(address));
                }
                return addresses.toArray(InetAddress[]::new);
            }
        });
    }

    @AfterEach
    void stop() throws Exception {
        NatsInetAddress.setProvider(new NatsInetAddressProvider() {});
        for (AutoCloseable server : started) {
            server.close();
        }
    }

    private RecordingServer server(String certificate) throws IOException {
        return server(certificate, V4, 0);
    }

    private RecordingServer server(String certificate, String address, int port) throws IOException {
        RecordingServer server = new RecordingServer(certificate, address, port);
        started.add(server);
        server.start();
        return server;
    }

    private NatsBroker broker(String configuration) {
        NatsBroker broker = NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(configuration, ClientFixture.options().build())
                .options());
        started.add(() -> ClientFixture.stop(broker));
        return broker;
    }

    private static ApplicationContextRunner application(String... properties) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class, NatsAutoConfiguration.class))
                .withPropertyValues(ClientFixture.properties(
                        "spring.ssl.bundle.pem.trust.truststore.certificate=classpath:names/ca.pem",
                        "nats.ssl.bundle=trust",
                        "nats.reconnect.delay=20ms",
                        "nats.reconnect.jitter-tls=1ms"))
                .withPropertyValues(properties);
    }

    private static ApplicationContextRunner application(String host, RecordingServer server) {
        return application("nats.servers=tls://" + host + ":" + server.port());
    }

    private static ApplicationContextRunner customized(
            ApplicationContextRunner application, NatsOptionsCustomizer how) {
        return application.withBean(NatsOptionsCustomizer.class, () -> how);
    }

    private static void assertLogsIn(ApplicationContextRunner application, RecordingServer server) {
        int before = server.logins.size();
        application.run(context -> assertThat(context).hasNotFailed());
        assertThat(server.logins).hasSize(before + 1);
    }

    private static void assertRefuses(ApplicationContextRunner application, RecordingServer server) {
        int before = server.logins.size();
        application.run(context -> assertThat(context).getFailure().hasStackTraceContaining(", not for "));
        assertThat(server.logins).hasSize(before);
    }

    private static String lastError(AssertableApplicationContext context) {
        NatsHealthIndicator health = new NatsHealthIndicator(context.getBean(NatsConnectionFactory.class));
        return String.valueOf(
                Objects.requireNonNull(health.health()).getDetails().get("lastError"));
    }

    @ParameterizedTest
    @CsvSource({
        "names, nats.test, nats.test",
        "names, NATS.Test, nats.test",
        "names, nats.test., nats.test",
        "names, mixed.test, mixed.test",
        "names, a.wild.test, a.wild.test",
        "names, hub.1ns, hub.1ns",
        "names, nats_1, ''",
        "names, a_b.wild.test, ''",
        "common-name, nats.test, nats.test",
        "localhost, localhost, localhost",
        "addresses, 127.0.0.1, ''"
    })
    void shouldLogInAtAServerThatProvesItsName(String certificate, String host, String sni) throws IOException {
        RecordingServer server = server(certificate);

        assertLogsIn(application(host, server), server);

        assertThat(String.join(",", server.askedNames)).isEqualTo(sni);
    }

    @ParameterizedTest
    @CsvSource({
        "other, nats.test",
        "other, nats_1",
        "names, wild.test",
        "names, a.b.wild.test",
        "names, unused.test",
        "names, 127.0.0.1",
        "common-name, other.test",
        "addresses, nats.test"
    })
    void shouldKeepTheLoginFromAnotherHost(String certificate, String host) throws IOException {
        RecordingServer server = server(certificate);

        assertRefuses(application(host, server), server);
    }

    @ParameterizedTest
    @CsvSource({"nats, false", "nats, true", "tls, true"})
    void shouldVerifyHoweverTlsBegins(String scheme, boolean tlsFirst) throws IOException {
        RecordingServer server = server("names");
        if (tlsFirst) {
            server.beginWithTls();
        }
        String first = "nats.ssl.tls-first=" + tlsFirst;

        assertLogsIn(application("nats.servers=" + scheme + "://nats.test:" + server.port(), first), server);
        assertRefuses(application("nats.servers=" + scheme + "://other.test:" + server.port(), first), server);
    }

    @Test
    void shouldKeepTheLoginInTheUrlOfAnEscapedName() throws IOException {
        RecordingServer server = server("names");

        assertLogsIn(application("shop:s3cret@nats_1", server), server);

        assertThat(server.logins.get(0)).contains("\"shop\"", "\"s3cret\"");
        application("nats_1", server)
                .run(context -> assertThat(context.getBean(Connection.class).getConnectedUrl())
                        .isEqualTo("tls://nats_1:" + server.port()));
    }

    @Test
    void shouldExplainAMismatchAlthoughALaterAddressIsDead() throws IOException {
        hosts.put("nats.test", List.of(V4, V6));
        RecordingServer server = server("other");

        application("nats.test", server).run(context -> {
            FailureAnalysis analysis = Objects.requireNonNull(
                    new NatsConnectionFailureAnalyzer().analyze(Objects.requireNonNull(context.getStartupFailure())));
            assertThat(analysis.getDescription())
                    .contains("is for other.test, not for nats.test", "nats.ssl.verify-hostname=false");
            assertThat(analysis.getAction()).contains("nats.servers", "nats.ssl.verify-hostname");
        });
    }

    @Test
    void shouldReportARefusedLoginAlthoughALaterAddressIsDead() {
        hosts.put("nats.test", List.of(V4, V6));
        NatsBroker broker = broker("authorization { token: right, timeout: " + LIMIT.toSeconds() + " }");

        application("nats.servers=nats.test:" + broker.port(), "nats.ssl.bundle=", "nats.connect-timeout=3s")
                .run(context -> assertThat(context).getFailure().hasRootCauseInstanceOf(AuthenticationException.class));
    }

    @Test
    void shouldReportAMismatchUntilTheCertificateIsReplaced(CapturedOutput log) throws IOException {
        RecordingServer server = server("other");

        application("nats.test", server)
                .withPropertyValues("nats.startup=background", "nats.startup-timeout=10ms")
                .run(context -> {
                    await().until(() -> lastError(context).contains("is for other.test, not for nats.test"));
                    await().until(() -> log.getAll().contains("is for other.test, not for nats.test"));
                    assertThat(server.logins).isEmpty();

                    server.present("names");

                    await().until(() -> server.logins.size() == 1);
                });
    }

    @Test
    void shouldVerifyAtEachReconnect(CapturedOutput log) throws IOException {
        RecordingServer server = server("names");

        application("nats.test", server).run(context -> {
            server.present("other");
            server.dropClients();

            await().until(() -> lastError(context).contains("is for other.test, not for nats.test"));
            await().until(() -> log.getAll().contains("is for other.test, not for nats.test"));
            assertThat(server.logins).hasSize(1);

            server.present("names");

            await().until(() -> server.logins.size() == 2);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "names, 127.0.0.1, nats.test",
        "addresses, 127.0.0.1, nats.test",
        "other, other.test, other.test",
        "names, nats_1, ''"
    })
    void shouldFailOverToAnAnnouncedServer(String certificate, String host, String sni) throws IOException {
        RecordingServer first = server("names");
        RecordingServer second = server(certificate);
        first.announce(host + ":" + second.port());
        first.announceOverTls(host + ":" + second.port());

        application("nats.test", first).run(context -> {
            context.getBean(Connection.class).flush(LIMIT);
            first.close();

            await().until(() -> second.logins.size() == 1);
            assertThat(String.join(",", second.askedNames)).isEqualTo(sni);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "names, 127.0.0.1, nats.ssl.tls-first=false",
        "names, other.test, nats.ssl.tls-first=false",
        "other, other.test, nats.ssl.tls-first=true",
        "other, other.test, nats.ssl.verify-hostname=false"
    })
    void shouldFailOverToAServerOfTheGreeting(String certificate, String host, String property) throws IOException {
        RecordingServer first = server("names");
        RecordingServer second = server(certificate);
        first.announce(host + ":" + second.port());
        if (property.equals("nats.ssl.tls-first=true")) {
            List.of(first, second).forEach(RecordingServer::beginWithTls);
        }

        application("nats.test", first).withPropertyValues(property).run(context -> {
            first.close();

            await().until(() -> second.logins.size() == 1);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "other, other.test",
        "addresses, 127.0.0.1",
        "other, opentls://other.test",
        "other, ws://other.test",
        "other, WS://shop@other.test"
    })
    void shouldTrustNoNameOrSchemeOfTheGreeting(String certificate, String address) throws IOException {
        RecordingServer first = server("names");
        RecordingServer second = server(certificate);
        first.announce(address + ":" + second.port());

        application("nats.test", first).run(context -> {
            assertThat(context.getBean(Connection.class).getServers()).allMatch(url -> url.startsWith("tls://"));
            first.close();

            await().until(() ->
                    !second.logins.isEmpty() || lastError(context).contains("announced only before the TLS handshake"));
            assertThat(second.logins).isEmpty();
        });
    }

    @Test
    void shouldTakeNoLoginFromTheGreeting() throws IOException {
        RecordingServer first = server("names");
        RecordingServer second = server("names");
        first.announce("other:account@nats.test:" + second.port());

        application("nats.test", first).run(context -> {
            first.close();

            await().until(() -> second.logins.size() == 1);
            assertThat(second.logins.get(0)).doesNotContain("account");
        });
    }

    @Test
    void shouldGiveAnAnnouncedServerTheSchemeOfItsAnnouncer() throws IOException {
        RecordingServer first = server("names");
        first.announce("other.test:1");
        String dead = ClientFixture.NO_SERVER.replace("nats:", "opentls:");

        application("nats.servers=" + dead + ",tls://nats.test:" + first.port())
                .run(context -> assertThat(context.getBean(Connection.class).getServers())
                        .contains("tls://other.test:1"));
    }

    @Test
    void shouldKeepTrustingAServerThatALaterGreetingRepeats() throws IOException {
        RecordingServer first = server("names");
        RecordingServer second = server("localhost");
        RecordingServer third = server("names");
        first.announceOverTls("other.test:" + second.port(), "nats.test:" + third.port());
        third.announce("other.test:" + second.port());

        application("nats.test", first).run(context -> {
            context.getBean(Connection.class).flush(LIMIT);
            first.close();
            await().until(() -> third.logins.size() == 1);
            second.present("other");
            third.close();

            await().until(() -> second.logins.size() == 1);
        });
    }

    @Test
    void shouldFailOverInAClusterWithOneNamePerCertificate() throws Exception {
        String member = "client_advertise: '%s', tls { cert_file: '%s', key_file: '%s', timeout: 60 }\n"
                + "cluster { name: C, listen: '127.0.0.1:-1', routes: [%s] }";
        RecordingServer second = server("other");
        Path key = FILES.resolve("key.pem");
        NatsBroker first = broker(member.formatted("nats.test:1", FILES.resolve("names.pem"), key, ""));
        String advertised = "other.test:" + second.port();
        broker(member.formatted(advertised, FILES.resolve("other.pem"), key, "'" + first.clusterUri() + "'"));
        await().until(() -> greetingOf(first).contains(advertised));

        application("nats.servers=tls://nats.test:" + first.port()).run(context -> {
            context.getBean(Connection.class).flush(LIMIT);
            ClientFixture.stop(first);

            await().until(() -> second.logins.size() == 1);
        });
    }

    private static String greetingOf(NatsBroker broker) throws IOException {
        try (Socket socket = new Socket(V4, broker.port())) {
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssl.enabled=true", "ssl.bundle=trust", "ssl.tls-first=true", "options.secure=true"})
    void shouldRefuseAPlainWebSocketWithATlsSetting(String setting) {
        application("nats.servers=" + plainWebSocket(), "nats.ssl.bundle=", "nats." + setting)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("wss://"));
    }

    @Test
    void shouldRefuseAPlainWebSocketWithAnOwnContext() {
        customized(
                        application("nats.servers=" + plainWebSocket(), "nats.ssl.bundle="),
                        (name, options) -> options.sslContext(TRUST.createSslContext()))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("wss://"));
    }

    @Test
    void shouldUseAPlainWebSocketWithoutATlsSetting() {
        application("nats.servers=" + plainWebSocket(), "nats.ssl.bundle=")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shouldRefuseAPlainWebSocketBesideASecureOneWithoutWaitingForTheConnection() {
        application("nats.servers=ws://nats.test:1,wss://nats.test:1", "nats.ssl.bundle=", "nats.startup=background")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("write wss://"));
    }

    private String plainWebSocket() {
        return String.valueOf(broker("websocket { listen: '127.0.0.1:-1', no_tls: true, handshake_timeout: '60s' }")
                .webSocketUri());
    }

    @Test
    void shouldNotFailOverToAnAnnouncedServerOfAnotherName() throws IOException {
        RecordingServer first = server("names");
        RecordingServer second = server("other");
        first.announceOverTls(V4 + ":" + second.port());

        application("nats.test", first).run(context -> {
            context.getBean(Connection.class).flush(LIMIT);
            first.close();

            await().until(() -> lastError(context).contains("is for other.test, not for 127.0.0.1 or nats.test"));
            assertThat(second.logins).isEmpty();
        });
    }

    @Test
    void shouldIgnoreWhatAnotherHostAnnounces() throws IOException {
        RecordingServer server = server("other");
        server.announce("other.test:" + server.port());

        assertRefuses(application("nats.test", server), server);
    }

    @Test
    void shouldRequireOfEachUrlItsOwnName() throws IOException {
        RecordingServer wrong = server("other");
        RecordingServer right = server("other");

        assertLogsIn(
                application(
                        "nats.servers=tls://nats.test:" + wrong.port() + ",tls://other.test:" + right.port(),
                        "nats.options.norandomize=true"),
                right);

        assertThat(wrong.logins).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX) // other systems have only one IPv4 loopback address
    void shouldSpreadOverTheAddressesOfANameAndFailOver() throws IOException {
        hosts.put("nats.test", List.of(V4, "127.0.0.2"));
        RecordingServer first = server("names");
        RecordingServer second = server("names", "127.0.0.2", first.port());

        application("nats.test", first).run(context -> {
            Connection connection = context.getBean(Connection.class);
            await().until(() -> {
                int atSecond = second.logins.size();
                connection.forceReconnect();
                return !first.logins.isEmpty() && second.logins.size() > atSecond;
            });
            int atFirst = first.logins.size();

            second.close();

            await().until(() -> first.logins.size() > atFirst);
        });
    }

    @Test
    void shouldReachAServerThatListensOnlyOnIpv6() throws IOException {
        hosts.put("nats.test", List.of(V4, V6));
        hosts.put("a.wild.test", List.of(V6));
        RecordingServer server = ipv6Server();

        assertLogsIn(application("nats.test", server), server);
        assertLogsIn(application("a.wild.test", server), server);
        assertRefuses(application("[::1]", server), server);
        server.present("addresses");
        assertLogsIn(application("[::1]", server), server);
    }

    private RecordingServer ipv6Server() {
        try {
            return server("names", V6, 0);
        } catch (IOException e) {
            return Assumptions.abort("This machine has no IPv6: " + e);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nats.test:%d", "NATS.test.:%d/path", "nats_1:%d/path/", "shop:s3cret@nats_1:%d"})
    void shouldVerifyOverWebSocketAndPassADeadAddress(String address) {
        List.of("nats.test", "NATS.test.", "nats_1").forEach(host -> hosts.put(host, List.of(V6, V4)));
        NatsBroker broker = broker(
                "websocket { host: 127.0.0.1, port: -1, handshake_timeout: '60s', tls { cert_file: '%s', key_file: '%s', timeout: 60 } }"
                        .formatted(FILES.resolve("names.pem"), FILES.resolve("key.pem")));
        int port = Objects.requireNonNull(broker.webSocketUri()).getPort();

        application("nats.servers=wss://" + address.replace("%d", String.valueOf(port)))
                .run(context -> assertThat(context).hasNotFailed());
        application("nats.servers=wss://other.test:" + port)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("not for other.test"));
    }

    @Test
    void shouldAcceptAnyNameWithAWarningIfToldTo(CapturedOutput log) throws IOException {
        RecordingServer server = server("other");

        assertLogsIn(application("nats.test", server).withPropertyValues("nats.ssl.verify-hostname=false"), server);

        assertThat(log).containsOnlyOnce("does not verify the server's name");
        assertThat(server.askedNames).containsExactly("nats.test");
    }

    @Test
    void shouldVerifyANamedConnectionByItsOwnProperty() throws IOException {
        RecordingServer server = server("other");
        ApplicationContextRunner application = application("nats.test", server)
                .withPropertyValues(
                        "nats.ssl.verify-hostname=false",
                        "nats.connections.billing.servers=tls://nats.test:" + server.port(),
                        "nats.connections.billing.ssl.bundle=trust",
                        "nats.connections.billing.startup=fail-fast",
                        "nats.connections.billing.connect-timeout=" + LIMIT,
                        "nats.connections.billing.drain-timeout=0");

        application.run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("nats.connections.billing.ssl.verify-hostname=false"));
        application
                .withPropertyValues("nats.connections.billing.ssl.verify-hostname=false")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shouldLeaveOpenTlsAndAnOwnContextAsTheyAre() throws IOException {
        RecordingServer server = server("other");
        String open = "nats.servers=opentls://nats.test:" + server.port();
        SSLContext own = TRUST.createSslContext();

        assertLogsIn(application(open), server);
        assertLogsIn(application(open, "nats.ssl.bundle="), server);
        assertLogsIn(
                application("nats.test", server).withPropertyValues("nats.ssl.bundle=", "nats.options.opentls=true"),
                server);
        customized(application("nats.test", server), (name, options) -> options.sslContext(own))
                .run(context -> assertThat(
                                context.getBean(Connection.class).getOptions().getSslContext())
                        .isSameAs(own));
    }

    @Test
    void shouldLetJnatsVerifyWithAnOwnContextIfToldTo() throws IOException {
        RecordingServer server = server("other");

        customized(
                        application("nats.test", server),
                        (name, options) ->
                                options.sslContext(TRUST.createSslContext()).tlsVerifyHostname(true))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("not issued for nats.test"));

        assertThat(server.logins).isEmpty();
    }

    @Test
    void shouldRequireTheServerNameOfJnatsInsteadOfTheHost() throws IOException {
        RecordingServer server = server("other");

        assertLogsIn(
                application("nats.test", server).withPropertyValues("nats.options.tls.server.name=other.test"), server);
        assertRefuses(
                application("other.test", server).withPropertyValues("nats.options.tls.server.name=nats.test"), server);
    }

    @Test
    void shouldGiveTheLoginOfAUrlToAnAnnouncedServerWithAnEscapedName() throws IOException {
        RecordingServer first = server("names");
        RecordingServer second = server("names");
        first.announceOverTls("nats_1:" + second.port());

        application("shop:s3cret@nats.test", first).run(context -> {
            first.close();

            await().until(() -> second.logins.size() == 1);
            assertThat(second.logins.get(0)).contains("s3cret");
        });
    }

    @Test
    void shouldVerifyWithTheTrustStoreOfJnats(@TempDir Path folder) throws Exception {
        RecordingServer server = server("names");
        Path store = folder.resolve("trust.p12");
        try (OutputStream out = Files.newOutputStream(store)) {
            Objects.requireNonNull(TRUST.getStores().getTrustStore()).store(out, "secret".toCharArray());
        }
        String[] trust = {
            "nats.ssl.bundle=", "nats.options.trustStore=" + store, "nats.options.trustStorePassword=secret"
        };

        assertLogsIn(application("nats.test", server).withPropertyValues(trust), server);
        assertRefuses(application("other.test", server).withPropertyValues(trust), server);
    }

    @Test
    void shouldVerifyWithTheDefaultContextEvenWithoutSpringBoot() throws Exception {
        RecordingServer server = server("names");
        SSLContext before = SSLContext.getDefault();
        started.add(() -> SSLContext.setDefault(before));
        SSLContext.setDefault(TRUST.createSslContext());
        DefaultNatsConnectionFactory factory = new DefaultNatsConnectionFactory(
                "plain",
                () -> Options.builder()
                        .server("tls://other.test:" + server.port())
                        .connectionTimeout(LIMIT)
                        .build(),
                new ConnectionSettings(StartupMode.FAIL_FAST, LIMIT, LIMIT, Duration.ZERO));
        started.add(factory::destroy);

        assertLogsIn(application("nats.test", server).withPropertyValues("nats.ssl.bundle="), server);
        assertRefuses(application("other.test", server).withPropertyValues("nats.ssl.bundle="), server);
        assertThatThrownBy(factory::start).hasMessageContaining("not for other.test");
    }

    @Test
    void shouldVerifyWithAnOwnPoolAndDataPort() throws IOException {
        RecordingServer server = server("names");
        NatsServerPool pool = new NatsServerPool();
        String port = OwnPort.class.getName();

        assertLogsIn(
                customized(
                        application("nats.test", server),
                        (name, options) -> options.serverPool(pool).dataPortType(port)),
                server);
        assertThat(pool.getServerList()).containsExactly("tls://nats.test:" + server.port());
        assertRefuses(
                customized(
                        application("other.test", server),
                        (name, options) ->
                                options.serverPool(new NatsServerPool()).dataPortType(port)),
                server);
    }

    @Test
    void shouldKeepItsServersWhenAnotherConnectionCopiesItsOptions() throws IOException {
        RecordingServer own = server("names");
        RecordingServer added = server("names");

        application("nats.test", own).run(context -> {
            Connection connection = context.getBean(NatsConnectionFactory.class).getConnection();

            Nats.connect(new Options.Builder(connection.getOptions())
                            .server("tls://nats.test:" + added.port())
                            .build())
                    .close();

            assertThat(connection.getServers()).containsExactly("tls://nats.test:" + own.port());
        });
    }

    @Test
    void shouldKeepReconnectingWhenACopyOfItsOptionsHasALimit() throws IOException {
        RecordingServer server = server("names");

        application("nats.test", server).run(context -> {
            Connection connection = context.getBean(NatsConnectionFactory.class).getConnection();
            Nats.connect(new Options.Builder(connection.getOptions())
                            .maxReconnects(1)
                            .build())
                    .close();
            int asked = server.askedNames.size();

            server.present("other");
            server.dropClients();
            await().until(() -> server.askedNames.size() > asked + 3 || connection.getStatus() == Status.CLOSED);
            server.present("names");

            await().until(connection::getStatus, status -> status == Status.CONNECTED || status == Status.CLOSED);
            assertThat(connection.getStatus()).isEqualTo(Status.CONNECTED);
        });
    }

    /** An application's data port. */
    public static final class OwnPort extends SocketDataPort {
        /** Called by jnats. */
        public OwnPort() {}
    }

    @ParameterizedTest
    @ValueSource(strings = {"ResolveToAll", "Unresolved"})
    void shouldVerifyThroughAProxy(Options.HostnameResolveMode mode) throws IOException {
        RecordingServer server = server("names");
        server.actAsProxy();
        server.beginWithTls(); // the JDK's HTTP client can read beyond the response of a proxy
        Proxy proxy = new Proxy(Proxy.Type.HTTP, new InetSocketAddress(V4, server.port()));
        NatsOptionsCustomizer through = (name, options) ->
                options.proxy(proxy).hostnameResolveMode(mode).tlsFirst();

        assertLogsIn(customized(application("nats.test", server), through), server);
        assertRefuses(customized(application("other.test", server), through), server);

        assertThat(server.tunnels.get(0))
                .startsWith("CONNECT " + (mode == Options.HostnameResolveMode.Unresolved ? "nats.test" : V4) + ":");
    }

    @Test
    void shouldConnectToAnEmbeddedBrokerWithAPublicName() {
        application(
                        "nats.broker.embedded=true",
                        "nats.broker.tls.timeout=" + LIMIT,
                        "nats.broker.tls.bundle=server",
                        "spring.ssl.bundle.pem.server.keystore.certificate=classpath:names/other.pem",
                        "spring.ssl.bundle.pem.server.keystore.private-key=classpath:names/key.pem")
                .withConfiguration(AutoConfigurations.of(NatsBrokerAutoConfiguration.class))
                .run(context -> assertThat(context.getBean(Connection.class)
                                .getServerInfo()
                                .isTLSRequired())
                        .isTrue());
    }

    @Test
    void shouldLetAContainerProveALocalName() throws IOException {
        RecordingServer server = server("localhost");
        ApplicationContextRunner application =
                application().withBean(NatsConnectionDetails.class, () -> new Container(server.port()));

        assertLogsIn(application, server);
        server.present("other");
        assertRefuses(application, server);
    }

    private record Container(int port) implements NatsConnectionDetails, StartedServer {
        @Override
        public List<String> getServers() {
            return List.of("nats://" + V4 + ":" + port);
        }

        @Override
        public SslBundle getSslBundle() {
            return TRUST;
        }

        @Override
        public List<String> certificateNames() {
            return LOCAL_NAMES;
        }
    }
}
