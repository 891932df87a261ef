package dev.natsbroker.broker.monitoring.findings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.WireClient;
import dev.natsbroker.broker.monitoring.refusals.Counted;
import dev.natsbroker.broker.monitoring.refusals.Refusals;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class ConfigurationChecksTest {
    private static final String CONF = "server_name: S\nauthorization { users: [{user: a, password: s3cret}] }\n";
    private static final String REJECTED = "problem: Server S has rejected a reload";
    private static final String CHANGED = "Server S has not loaded its changed configuration file";
    private static final Duration GRACE = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    private CheckedServer start(String conf) {
        return new CheckedServer(folder.resolve("nats.conf"), conf);
    }

    private static void reject(CheckedServer server, String conf) {
        assertThatThrownBy(() -> server.reload(conf)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldFindARejectedFileWithoutQuotingItUntilItIsCorrected() {
        try (CheckedServer server = start(CONF)) {
            for (String error : List.of("s3cret: 1", "token: $s3cret", "x: 'a' s3cret", "port: s3cret")) {
                reject(server, CONF + error + "\n");
                Finding finding = server.expectOne(REJECTED, "Correct the file");
                assertThat(finding.cause()).contains("The next start will fail", "line 3");
                assertThat(finding.toString()).doesNotContain("s3cret");

                server.reload(CONF + "max_payload: 2MB");
                server.expect();
            }
            Refusals refusals = server.broker().view().refusals();
            assertThat(Counted.assertCounted(refusals, RefusalCause.RELOAD_REJECTED)
                            .text())
                    .doesNotContain("s3cret");
            assertThat(refusals.total(RefusalCause.RELOAD_REJECTED)).isEqualTo(4);
        }
    }

    @Test
    void shouldKnowThatAStartFailsOnWhatTheFileNames() {
        try (CheckedServer server = start(CONF)) {
            for (String error : List.of(
                    "no_auth_user: nobody",
                    "cluster { listen: '127.0.0.1:-1', tls { cert_file: missing, key_file: missing } }",
                    "leafnodes { remotes: [{url: 'nats://127.0.0.1:1', credentials: missing}] }")) {
                reject(server, CONF + error);
                assertThat(server.expectOne(REJECTED, "Correct the file").cause())
                        .contains("The next start will fail");

                server.change(CONF);
                server.expect();
            }
        }
    }

    @Test
    void shouldAskForARestartIfAReloadCannotApplyTheChange() {
        String changed = CONF.replace("name: S", "name: T");
        try (CheckedServer server = start(CONF)) {
            reject(server, changed);

            assertThat(server.expectOne(REJECTED, "Restart the server").cause())
                    .contains("The next start would use", "A reload cannot change: ServerName.");
        }
        try (CheckedServer restarted = start(changed)) {
            restarted.expect();
        }
    }

    @Test
    void shouldAskForARestartAfterAReloadThatHasLeftAChangeOut() {
        String cluster = CONF + "cluster { %s listen: '127.0.0.1:-1' }";
        try (CheckedServer server = start(cluster.formatted("name: C,"))) {
            server.reload(cluster.formatted(""));

            assertThat(server.expectOne("warning: Server S has applied only a part", "Restart the server")
                            .cause())
                    .contains("cluster.name");
        }
        try (CheckedServer restarted = start(cluster.formatted(""))) {
            restarted.expect();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFindAChangedIncludeThatNobodyHasReloaded(boolean isStandalone) throws IOException {
        Path include = Files.writeString(folder.resolve("limits.conf"), "max_payload: 1MB");
        try (CheckedServer server =
                new CheckedServer(folder.resolve("nats.conf"), CONF + "include limits.conf", isStandalone)) {
            server.write(include, "# only a comment is new\nmax_payload: 1MB");
            server.pass(GRACE);
            server.expect();

            server.write(include, "max_payload: 2MB");
            server.expect();
            server.pass(GRACE);
            server.expectOne("warning: " + CHANGED, "Reload the configuration");
            server.reload();
            server.expect();

            server.write(include, "max_playload: 2MB");
            server.pass(GRACE);
            assertThat(server.expectOne("problem: " + CHANGED, "Correct the file")
                            .cause())
                    .contains("line 1 of " + include);
            server.write(include, "max_payload: 2MB");
            server.expect();
        }
    }

    @Test
    void shouldFindOptionsOfAnApplicationThatWereRejectedUntilAReloadSucceeds() {
        try (CheckedServer server = new CheckedServer(folder.resolve("nats.conf"), CONF, false)) {
            BrokerOptions running = server.broker().options();
            assertThatThrownBy(() -> server.broker()
                            .reload(running.toBuilder().serverName("T").build()))
                    .isInstanceOf(IllegalArgumentException.class);
            server.expectOne(REJECTED, "Correct the options, and reload");

            server.broker().reload(running);
            server.expect();
        }
    }

    @Test
    void shouldCountARequestedReloadOfAnApplicationOnceWhereverItFails() {
        String conf =
                "server_name: S\naccounts { SYS { users: [{user: sys, password: sys}] } }\nsystem_account: SYS\nno_auth_user: sys\n";
        AtomicReference<Runnable> reload = new AtomicReference<>();
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf + "listen: '127.0.0.1:-1'", BrokerOptions.defaults())
                .options();
        try (NatsBroker broker = NatsBroker.builder()
                        .options(options)
                        .reloadOnRequest(() -> reload.get().run())
                        .start();
                WireClient operator = WireClient.connect(broker.port(), "")) {
            String request = "$SYS.REQ.SERVER." + broker.serverId() + ".RELOAD";
            reload.set(() -> ConfigLoader.ofProcess(MappingCheck.NONE).loadText("unknown: 1", options));
            assertThat(operator.request(request, "")).contains("unknown field");
            assertThat(new Findings(broker.view()).ofSystem())
                    .extracting(Finding::kind)
                    .containsExactly(FindingKind.CONFIG_NOT_APPLIED);
            reload.set(() -> broker.reload(options.toBuilder().serverName("T").build()));
            assertThat(operator.request(request, "")).contains("not supported");
            assertThat(broker.view().refusals().total(RefusalCause.RELOAD_REJECTED))
                    .isEqualTo(2);

            reload.set(() -> broker.reload(options));
            assertThat(operator.request(request, "")).doesNotContain("error");
            assertThat(new Findings(broker.view()).ofSystem()).isEmpty();
        }
    }

    @Test
    void shouldFindTheServerThatDiffersFromItsClusterButNotDuringARollout() {
        String accounts = """
                accounts { A { users: [{user: a, password: one}, {user: b, password: two, permissions {publish: [x, y]}}], mappings {m: n} } }
                max_payload: 1MB
                """;
        String cluster =
                "server_name: %s\nping_interval: 1h\ncluster { name: C, listen: '127.0.0.1:-1', ping_max: 1000, pool_size: -1, routes: [%s] }\n";
        try (CheckedServer a = new CheckedServer(folder.resolve("a.conf"), cluster.formatted("A", "") + accounts)) {
            String route = "'" + a.broker().clusterUri() + "'";
            String head = cluster.formatted("C", route);
            try (CheckedServer b = new CheckedServer(
                            folder.resolve("b.conf"),
                            cluster.formatted("B", route) + accounts.replace("[x, y]", "[y, x]"));
                    CheckedServer c =
                            new CheckedServer(folder.resolve("c.conf"), head + accounts.replace("1MB", "2MB"))) {
                ServersView others = Objects.requireNonNull(c.broker().view().servers());
                Map<String, String> changes = new LinkedHashMap<>();
                changes.put("max_payload", accounts.replace("1MB", "2MB"));
                changes.put("passwords", accounts.replace("one", "\"$2a$11$" + "a".repeat(53) + '"'));
                changes.put("permissions", accounts.replace("[x, y]", "[x]"));
                changes.put("mappings", accounts.replace("m: n", "m: o"));
                changes.put("accounts", accounts.replace("accounts {", "accounts { B {},"));
                changes.put(
                        "users",
                        accounts.replace("password: one", "password: one, allowed_connection_types: [STANDARD]"));
                changes.forEach((part, conf) -> {
                    c.reload(head + conf);
                    Await.until(
                            "the digests",
                            () -> others.configurationDifferences().stream()
                                    .anyMatch(each -> each.part().equals(part)
                                            && each.servers().size() == 2));
                    c.expect();

                    c.pass(Duration.ofMinutes(3));
                    c.expectOne("warning: Server C differs from A, B in its " + part, "in the same way on all servers");
                });
                b.pass(Duration.ofMinutes(3));
                b.expect();

                a.reload(cluster.formatted("A", "") + changes.get("users"));
                b.reload(cluster.formatted("B", route) + changes.get("users"));
                Await.until(
                        "the agreement", () -> others.configurationDifferences().isEmpty());
                c.pass(Duration.ofMinutes(3));
                c.expect();
            }
        }
    }

    @Test
    void shouldSendNoDigestsBeforeTheLoginOrToAnotherRelease() throws IOException {
        try (CheckedServer server =
                        start(CONF + "cluster { name: C, listen: '127.0.0.1:-1', pool_size: -1, compression: off }");
                Socket route = new Socket(
                        "127.0.0.1",
                        Objects.requireNonNull(server.broker().clusterUri()).getPort())) {
            route.setSoTimeout((int) Await.LIMIT.toMillis());
            route.getOutputStream().write("""
                    CONNECT {"name":"OLD","cluster":"C"}\r
                    INFO {"server_id":"OLD","server_name":"old","cluster":"C","host":"127.0.0.1","port":1}\r
                    PING\r
                    """.getBytes(UTF_8));

            assertThat(new BufferedReader(new InputStreamReader(route.getInputStream(), UTF_8))
                            .lines()
                            .takeWhile(line -> !line.equals("PONG")))
                    .anyMatch(line -> line.contains("jvm_compares"))
                    .noneMatch(line -> line.contains("jvm_digests"));
            ServersView others = Objects.requireNonNull(server.broker().view().servers());
            assertThat(others.routes(false)).hasSize(1);
            assertThat(others.configurationDifferences()).isEmpty();
        }
    }
}
