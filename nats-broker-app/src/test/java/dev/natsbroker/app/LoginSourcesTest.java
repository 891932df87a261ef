package dev.natsbroker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mistake in a file or variable must neither open the server nor show a secret. */
@Tag("full")
@Tag("executable")
class LoginSourcesTest {
    private static final String RELOADED = "[INF] Reloaded";
    private static final String TOKEN = "nats.broker.authorization.token";

    @TempDir
    Path folder;

    private ChildServer start(String variables, String flags) throws IOException {
        return ChildServer.startThrough(variables + " exec \"$@\" -a 127.0.0.1 -p -1 " + flags, folder);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(folder.resolve(file).getParent());
        Files.writeString(folder.resolve(file), text);
    }

    private static String reload(ChildServer server) throws Exception {
        server.signal("HUP");
        return server.awaitLine("server configuration");
    }

    private static boolean admits(int port, String token) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            lines.readLine();
            String login = "CONNECT {\"verbose\":false,\"auth_token\":\"" + token + "\"}\r\nPING\r\n";
            socket.getOutputStream().write(login.getBytes(StandardCharsets.UTF_8));
            return "PONG".equals(lines.readLine());
        }
    }

    private static String refusal(ChildServer server) throws InterruptedException {
        String first = server.awaitLine("");
        assertThat(first).startsWith("nats-server: ");
        assertThat(server.awaitExit()).isOne();
        return String.join("\n", server.awaitOutput());
    }

    private void writeEveryKindOfFile() throws IOException {
        write("nats.conf", "include included.conf\ninclude unused.conf");
        write("included.conf", "max_connections: 10");
        write("unused.conf", "");
        write("named.conf", "max_control_line: 8192");
        write("application.yml", """
                spring.profiles.active: prod
                spring.config.import: optional:imported.yml, optional:absent.yml, optional:configtree:tree/
                nats.broker: {config-file: named.conf, max-payload: '${payload:1MB}'}
                """);
        write("application.properties", "");
        write("application-prod.yml", "nats.broker.ping.max: 5");
        write("config/more/application.properties", "nats.broker.ping.interval=1m");
        write("imported.yml", "nats.broker.write-deadline: 5s");
        write("tree/" + TOKEN, "secret");
        write("tree/payload", "2MB");
        write("tree/of-another-program", "x");
    }

    @Test
    void shouldReloadWithoutTheFilesThatWereRemovedOnPurpose() throws Exception {
        writeEveryKindOfFile();
        try (ChildServer server = start("", "-c nats.conf")) {
            int port = server.awaitReady();

            Files.delete(folder.resolve("tree/of-another-program"));
            Files.delete(folder.resolve("application.properties"));
            write("config/more/application.properties", "# nothing");
            write("named.conf", "# nothing");
            assertThat(reload(server)).contains(RELOADED);

            write("nats.conf", "include unused.conf\nmax_connections: 20");
            write("application.yml", "spring.config.import: optional:configtree:tree/");
            for (String file :
                    List.of("included.conf", "named.conf", "application-prod.yml", "imported.yml", "tree/payload")) {
                Files.delete(folder.resolve(file));
            }
            assertThat(reload(server)).contains(RELOADED);
            assertThat(admits(port, "")).isFalse();

            write("application.yml", "# no login");
            Files.delete(folder.resolve("tree/" + TOKEN));
            assertThat(reload(server)).contains(RELOADED);
            assertThat(admits(port, "")).isTrue();
        }
    }

    @Test
    void shouldReloadAfterKubernetesHasSwappedAVolume() throws Exception {
        write("volume/..1/" + TOKEN, "first");
        write("volume/..1/nats.conf", "max_connections: 10");
        Path data = Files.createSymbolicLink(folder.resolve("volume/..data"), Path.of("..1"));
        for (String file : List.of(TOKEN, "nats.conf")) {
            Files.createSymbolicLink(folder.resolve("volume/" + file), Path.of("..data", file));
        }
        try (ChildServer server = start("", "-c volume/nats.conf --spring.config.import=configtree:volume/")) {
            int port = server.awaitReady();

            // when
            write("volume/..2/" + TOKEN, "second");
            write("volume/..2/nats.conf", "max_connections: 20");
            Path next = Files.createSymbolicLink(folder.resolve("volume/..data_tmp"), Path.of("..2"));
            Files.move(next, data, StandardCopyOption.ATOMIC_MOVE);
            Files.move(folder.resolve("volume/..1"), folder.resolve("gone"));

            // then
            assertThat(reload(server)).contains(RELOADED);
            assertThat(admits(port, "second")).isTrue();
        }
    }

    @Test
    void shouldRefuseAReloadWhileAnyFileIsEmptyOrMissing() throws Exception {
        writeEveryKindOfFile();
        try (ChildServer server = start("", "-c nats.conf")) {
            int port = server.awaitReady();
            for (String file : List.of(
                    "named.conf",
                    "nats.conf",
                    "included.conf",
                    "application.yml",
                    "application-prod.yml",
                    "config/more/application.properties",
                    "imported.yml",
                    "tree/" + TOKEN,
                    "tree/payload")) {
                String text = Files.readString(folder.resolve(file));

                write(file, " \n");
                assertThat(reload(server)).contains("[ERR]", file + " is missing or empty", "on purpose");
                Files.delete(folder.resolve(file));
                assertThat(reload(server)).contains("[ERR]", file + " is missing or empty", "on purpose");
                assertThat(admits(port, "")).isFalse();

                write(file, text);
                assertThat(reload(server)).contains(RELOADED);
            }

            Files.delete(folder.resolve("imported.yml"));
            write(
                    "application.yml",
                    Files.readString(folder.resolve("application.yml"))
                            .replace("optional:imported", "optional:file:./imported"));
            assertThat(reload(server)).contains("[ERR]", "imported.yml is missing or empty");
        }
    }

    @Test
    void shouldStartWithPlaceholdersAndTheVariablesOfServices() throws Exception {
        write("nats.conf", "authorization { token: $NATS_BROKER_SECRET }");
        write("named.conf", "max_connections: $NATS_BROKER_CLIENTS");
        write("tree/tls.crt", "x");
        write("tree/operator", "x");
        write("application.yml", """
                debug: false
                host: harbour
                ping: &ping {max: 5, interval: 1m}
                shop.port: 1
                spring.config.import: configtree:tree/
                nats:
                  zone: north
                  broker:
                    config-file: named.conf
                    ping: {<<: *ping, interval: 2m}
                    server-name: ${host}-${nats.zone}-${NATS_BROKER_INDEX}
                ---
                spring.config.activate.on-profile: other
                nats.broker.server-name: ${NATS_BROKER_OTHER}
                """);
        String variables = "NATS_BROKER_SECRET=secret NATS_BROKER_CLIENTS=9 NATS_BROKER_INDEX=1 NATS_URL=x PORT=1"
                + " NATS_PORT=tcp://10.0.0.4:4222 NATS_SERVICE_HOST=10.0.0.4 NATS_BROKER_PORT=tcp://10.0.0.5:4222"
                + " NATS_BROKER_HEADLESS_SERVICE_PORT=4222 NATS_BROKER_HEADLESS_PORT_4222_TCP_PROTO=tcp"
                + " NATS_BROKER_OTHER=x NATS_BROKER_NAME=/shop/nats-broker";
        try (ChildServer server = start(variables, "-c nats.conf")) {
            assertThat(ChildServer.infoAt(server.awaitReady())).contains("harbour-north-1", "\"auth_required\":true");

            // A variable cannot be removed from a running process.
            write("nats.conf", "authorization { token: other }");
            assertThat(reload(server)).contains(RELOADED);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nats.authorization.token: s3cret         |                                 | | nats.broker.authorization.token
            authorization.users: [{user: s3cret}]    |                                 | | nats.broker.authorization.users[0].user
            nats-broker.authorization.token: s3cret  |                                 | | nats.broker.authorization.token
            nat.broker.authorization.token: s3cret   |                                 | | nats.broker.authorization.token
            spring.nats.broker.authorization.user: a |                                 | | nats.broker.authorization.user
            broker.authorization.token: s3cret       |                                 | | nats.broker.authorization.token
            nats:~\u00A0\u00A0broker.token: s3cret   |                                 | | U+00A0
                                                     | NATS_BROKER_AUTH_TOKEN=s3cret   | | NATS_BROKER_AUTHORIZATION_TOKEN
                         |                   | --nats.brokr.authorization.token=s3cret   | nats.broker.authorization.token
            """)
    void shouldRefuseAMisplacedLogin(String yaml, String variables, String flags, String advice) throws Exception {
        if (yaml != null) {
            write("application.yml", yaml.replace('~', '\n'));
        }
        try (ChildServer server = start(variables == null ? "" : variables, flags == null ? "" : flags)) {
            assertThat(refusal(server)).contains(advice).doesNotContain("s3cret");
        }
    }

    @Test
    void shouldDrawARandomValueOnce() throws Exception {
        String random = """
                id: ${random.uuid}
                nats.broker:
                  server-name: ${id}+${random.uuid}+${ABSENT:${random.uuid}}+${random.int[10,99]}
                """;
        write("application.yml", random);
        try (ChildServer server = start("", "'--nats.broker.jetstream.unique-tag=${random.value}' -sd store")) {
            int port = server.awaitReady();
            String name = ChildServer.infoAt(port).replaceAll(".*\"server_name\":\"([^\"]+).*", "$1");
            assertThat(name.split("\\+")).hasSize(4).doesNotHaveDuplicates().noneMatch(part -> part.contains("$"));

            write("application.yml", TOKEN + ": secret\n" + random);

            assertThat(reload(server)).contains(RELOADED);
            assertThat(admits(port, "")).isFalse();
        }
    }

    @Test
    void shouldGiveThePositionOfAnErrorInYamlWithoutItsText() throws Exception {
        write("application.yml", TOKEN + ": first");
        try (ChildServer server = start("", "")) {
            server.awaitReady();
            for (String token : List.of("@ZZ", "*ZZ", "!ZZ", "ZZ: ZZ", "\"ZZ\\ZZ\"", "'ZZ'ZZ", "ZZ\u0007", "|ZZ")) {
                write("application.yml", "nats.broker.authorization:\n  token: " + token + "\n");

                assertThat(reload(server))
                        .containsPattern("application\\.yml:2:\\d+: ")
                        .doesNotContain("Z");
            }
            write("application.yml", TOKEN + ": ZZ${a}\na: ${a}");
            assertThat(reload(server)).contains(TOKEN).doesNotContain("Z");
        }
    }

    @Test
    void shouldReadPropertiesAsUtf8() throws Exception {
        write("application.properties", "\uFEFF" + TOKEN + "=grün-\\u00fc");
        Files.writeString(
                folder.resolve("old.properties"), "nats.broker.server-name=Köln", StandardCharsets.ISO_8859_1);
        try (ChildServer server = start("", "'--spring.config.import=old.properties[encoding=iso-8859-1]'")) {
            int port = server.awaitReady();
            assertThat(ChildServer.infoAt(port)).contains("Köln");
            assertThat(admits(port, "grün-ü")).isTrue();
            assertThat(admits(port, "")).isFalse();

            Files.writeString(folder.resolve("application.properties"), "\na=grün", StandardCharsets.ISO_8859_1);

            assertThat(reload(server)).contains("application.properties:2:5: ", "save the file as UTF-8");
        }
    }
}
