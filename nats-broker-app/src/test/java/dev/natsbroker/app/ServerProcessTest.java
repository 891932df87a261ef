package dev.natsbroker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server as a process: what callers wait for, signal and read. */
@Tag("full")
@Tag("executable")
class ServerProcessTest {
    private static final Pattern MONITORING = Pattern.compile("\"monitoring\":\\[\"(http://[^\"]+)\"");

    @TempDir
    Path folder;

    private ChildServer start(String... flags) throws IOException {
        return ChildServer.start(folder, flags);
    }

    @Test
    void shouldAcceptClientsWhenItSaysThatItIsReady() throws Exception {
        try (ChildServer server = start("-a", "127.0.0.1", "-p", "-1")) {
            // when
            String info = ChildServer.infoAt(server.awaitReady());

            // then
            assertThat(info).startsWith("INFO {").contains("\"version\":\"2.15.4\"");
        }
    }

    @ParameterizedTest
    @CsvSource({"TERM,terminated", "INT,interrupt"})
    void shouldStopWithStatusZeroOnSignal(String signal, String description) throws Exception {
        try (ChildServer server = start("-a", "127.0.0.1", "-p", "-1")) {
            server.awaitReady();

            // when
            server.signal(signal);

            // then
            server.awaitLine("[INF] Trapped \"" + description + "\" signal");
            server.awaitLine("[INF] Initiating Shutdown...");
            server.awaitLine("[INF] Server Exiting..");
            assertThat(server.awaitExit()).isZero();
        }
    }

    @Test
    void shouldReactToTheOtherSignalsAndGoOn() throws Exception {
        try (ChildServer server = start("-a", "127.0.0.1", "-p", "-1")) {
            int port = server.awaitReady();

            // when
            server.signal("HUP");
            server.awaitLine("[ERR] Failed to reload server configuration: "
                    + "can only reload config when a file is provided using -c or --config");
            server.signal("USR1");
            server.awaitLine("[INF] File log re-open ignored, not a file logger");

            // then
            assertThat(ChildServer.infoAt(port)).startsWith("INFO {");
        }
    }

    @Test
    void shouldEndAfterLameDuckMode() throws Exception {
        try (ChildServer server = start("-a", "127.0.0.1", "-p", "-1")) {
            server.awaitReady();

            // when
            server.signal("USR2");

            // then
            server.awaitLine("[INF] Entering lame duck mode, stop accepting new clients");
            assertThat(server.awaitExit()).isZero();
        }
    }

    @Test
    void shouldGoOnDrainingWhenAskedToTerminate() throws Exception {
        try (ChildServer server = start("-a", "127.0.0.1", "-p", "-1");
                Socket client = new Socket(InetAddress.getLoopbackAddress(), server.awaitReady())) {
            // given
            client.getOutputStream().write("CONNECT {\"verbose\":true}\r\n".getBytes(StandardCharsets.US_ASCII));
            awaitOk(client);
            server.signal("USR2");
            server.awaitLine("[INF] Entering lame duck mode, stop accepting new clients");

            // when
            server.signal("TERM");
            server.awaitLine("[INF] Trapped \"terminated\" signal");

            // then
            client.getOutputStream().write("SUB x 1\r\n".getBytes(StandardCharsets.US_ASCII));
            awaitOk(client);
            server.signal("INT");
            assertThat(server.awaitExit()).isZero();
        }
    }

    private static void awaitOk(Socket client) throws IOException {
        StringBuilder read = new StringBuilder();
        while (!read.toString().endsWith("+OK\r\n")) {
            int next = client.getInputStream().read();
            assertThat(next).as("end of the connection after %s", read).isNotNegative();
            read.append((char) next);
        }
    }

    @Test
    void shouldReloadTheFile() throws Exception {
        // given
        Path file = folder.resolve("nats.conf");
        Files.writeString(file, "host: 127.0.0.1, port: -1, max_payload: 1000\n");
        try (ChildServer server = start("-c", file.toString())) {
            int port = server.awaitReady();

            // when
            Files.writeString(file, "host: 127.0.0.1, port: -1, max_payload: 2000\n");
            server.signal("HUP");
            server.awaitLine("[INF] Reloaded server configuration");

            // then
            assertThat(ChildServer.infoAt(port)).contains("\"max_payload\":2000");
        }
    }

    @Test
    void shouldReloadTheFileWhenAnOperatorAsksForIt() throws Exception {
        // given
        Path file = folder.resolve("nats.conf");
        String users = "accounts { S { users [ { user: s, password: s } ] } }, system_account: S\n";
        Files.writeString(file, "host: 127.0.0.1, port: -1, max_payload: 1000000\n" + users);
        try (ChildServer server = start("-c", file.toString());
                Socket operator = new Socket(InetAddress.getLoopbackAddress(), server.awaitReady())) {
            operator.getOutputStream()
                    .write("CONNECT {\"verbose\":false,\"user\":\"s\",\"pass\":\"s\"}\r\nSUB answers 1\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            String info = readLine(operator);
            Matcher id = Pattern.compile("\"server_id\":\"(\\w+)\"").matcher(info);
            assertThat(id.find()).as(info).isTrue();
            byte[] request = ("PUB $SYS.REQ.SERVER." + id.group(1) + ".RELOAD answers 0\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII);

            // when
            Files.writeString(file, "host: 127.0.0.1, port: -1, max_payload: 2000000\n" + users);
            operator.getOutputStream().write(request);
            String done = readLine(operator) + readLine(operator);
            Files.writeString(file, "nonsense");
            operator.getOutputStream().write(request);
            String refused = readLine(operator) + readLine(operator);
            operator.getOutputStream()
                    .write("PUB $SYS.REQ.SERVER.PING.FINDINGSZ answers 0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            String findings = readLine(operator) + readLine(operator);

            // then
            server.awaitLine("[INF] Reloaded server configuration");
            assertThat(done).startsWith("MSG answers").doesNotContain("error");
            assertThat(refused).startsWith("MSG answers").contains("\"code\":500", "nats.conf:1");
            assertThat(findings)
                    .contains("has rejected a reload", "The next start will fail")
                    .doesNotContain("nonsense");
        }
    }

    /** The next line but for PING, which a client gets after two seconds. */
    private static String readLine(Socket client) throws IOException {
        StringBuilder line = new StringBuilder();
        int next = client.getInputStream().read();
        while (next != '\n') {
            assertThat(next).as("end of the connection after %s", line).isNotNegative();
            line.append((char) next);
            next = client.getInputStream().read();
        }
        return line.toString().equals("PING\r") ? readLine(client) : line.toString();
    }

    @Test
    void shouldStopAtAnInterruptRightAfterItIsReadyInABackgroundJob() throws Exception {
        try (ChildServer server = ChildServer.startIgnoring("INT", folder, "-a", "127.0.0.1", "-p", "-1")) {
            server.awaitReady();

            server.signal("INT");

            assertThat(server.awaitExit()).isZero();
        }
    }

    @Test
    void shouldHandleAReloadThatTheProcessWasStartedToIgnore() throws Exception {
        // given
        Path file = folder.resolve("nats.conf");
        Files.writeString(file, "host: 127.0.0.1, port: -1, max_payload: 1000\n");
        try (ChildServer server = ChildServer.startIgnoring("HUP", folder, "-c", file.toString())) {
            server.signal("HUP");
            int port = server.awaitReady();

            // when, maybe before the server stops ignoring the signal
            Files.writeString(file, "host: 127.0.0.1, port: -1, max_payload: 2000\n");
            server.signal("HUP");
            server.awaitLine("[INF] Reloaded server configuration");

            // then
            assertThat(ChildServer.infoAt(port)).contains("\"max_payload\":2000");
        }
    }

    @Test
    void shouldServeTheSamePortAgainAfterItWasKilled() throws Exception {
        int port;
        try (ChildServer killed = start("-a", "127.0.0.1", "-p", "-1")) {
            port = killed.awaitReady();
            killed.signal("KILL");
            killed.awaitExit();
        }

        // when
        try (ChildServer server = start("-a", "127.0.0.1", "-p", Integer.toString(port))) {
            server.awaitReady();

            // then
            assertThat(ChildServer.infoAt(port)).startsWith("INFO {");
        }
    }

    @Test
    void shouldWriteThePidFileAndThePortsFile() throws Exception {
        // given
        Path pidFile = folder.resolve("server.pid");
        Path portsFile;
        try (ChildServer server = start(
                "-a", "127.0.0.1", "-p", "-1", "-m", "-1", "-P", pidFile.toString(), "--ports_file_dir", "" + folder)) {
            int port = server.awaitReady();
            portsFile = folder.resolve("nats-server_" + server.pid() + ".ports");

            // when
            awaitFile(portsFile, server);

            // then
            assertThat(pidFile).hasContent(Long.toString(server.pid()));
            assertThat(Files.readString(portsFile))
                    .startsWith("{\"nats\":[\"nats://127.0.0.1:" + port + "\"],\"monitoring\":[\"http://127.0.0.1:");

            // and when
            server.signal("TERM");

            // then
            assertThat(server.awaitExit()).isZero();
            assertThat(portsFile).doesNotExist();
        }
    }

    @Test
    void shouldNameThePortForWebSocketClientsInThePortsFile() throws Exception {
        // given
        Path certificates = Path.of("../nats-broker/src/test/resources/tls").toAbsolutePath();
        Path conf = folder.resolve("nats.conf");
        Files.writeString(conf, """
                websocket {
                  listen: "127.0.0.1:-1"
                  tls { cert_file: "%1$s/server-rsa.pem", key_file: "%1$s/server-rsa-key.pem" }
                  allowed_origins: [ "https://app.example.com" ]
                  compression: true
                }
                """.formatted(certificates));
        try (ChildServer server =
                start("-a", "127.0.0.1", "-p", "-1", "-c", "" + conf, "--ports_file_dir", "" + folder)) {
            // when
            server.awaitReady();
            Path portsFile = folder.resolve("nats-server_" + server.pid() + ".ports");
            awaitFile(portsFile, server);

            // then
            assertThat(Files.readString(portsFile)).contains("\"websocket\":[\"wss://127.0.0.1:");
        }
    }

    @Test
    void shouldServeHealthAndMetricsBesideTheMonitoringPages() throws Exception {
        try (ChildServer server = start(
                "-a",
                "127.0.0.1",
                "-p",
                "-1",
                "-m",
                "-1",
                "-js",
                "-sd",
                "" + folder,
                "--ports_file_dir",
                "" + folder)) {
            server.awaitReady();
            Path portsFile = folder.resolve("nats-server_" + server.pid() + ".ports");
            awaitFile(portsFile, server);
            Matcher monitoring = MONITORING.matcher(Files.readString(portsFile));
            assertThat(monitoring.find()).isTrue();
            String base = monitoring.group(1);

            // when
            String health = page(base + "/actuator/health");

            // then
            assertThat(health).contains("\"natsBroker\":{\"status\":\"UP\"}");
            assertThat(health).as("the starter's connection").doesNotContain("\"nats\":");
            assertThat(page(base + "/varz")).contains("\"version\": \"2.15.4\"");
            assertThat(page(base + "/jsz")).contains("\"sync\": \"always\"");
            assertThat(page(base + "/actuator/prometheus"))
                    .contains("nats_broker_connections ")
                    .contains("nats_broker_jetstream_streams 0.0")
                    .contains("nats_broker_jetstream_journal_sync_seconds_count{lane=\"0\"} ");
        }
    }

    @Test
    void shouldLogToAFileOnly() throws Exception {
        // given
        Path log = folder.resolve("server.log");
        try (ChildServer server = start("-a", "127.0.0.1", "-p", "-1", "-l", "server.log")) {
            awaitFile(log, server);
            awaitText(log, "Server is ready", server);

            // when
            server.signal("TERM");

            // then
            assertThat(server.awaitOutput()).isEmpty();
            assertThat(Files.readAllLines(log))
                    .allMatch(line -> line.matches(
                            "\\[" + server.pid() + "] \\d{4}/\\d\\d/\\d\\d \\d\\d:\\d\\d:\\d\\d\\.\\d{6} \\[INF] .*"))
                    .last()
                    .asString()
                    .endsWith("Server Exiting..");
        }
    }

    @Test
    void shouldSayOnWhichPortItCannotListen() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                ChildServer server = start("-a", "127.0.0.1", "-p", "" + taken.getLocalPort())) {
            // when
            String line = server.awaitLine("[FTL]");

            // then
            String address = "127.0.0.1:" + taken.getLocalPort();
            assertThat(line)
                    .endsWith("[FTL] Error listening on port: " + address + ", \"listen tcp " + address
                            + ": bind: address already in use\"");
            assertThat(server.awaitExit()).isOne();
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            --version          | 0 | nats-server: v2.15.4
            -h                 | 0 | Usage: nats-server
            --bad              | 0 | flag provided but not defined: -bad
            -p abc             | 0 | invalid value "abc" for flag -p: parse error
            foo                | 1 | nats-server: unrecognized command: "foo"
            -t                 | 1 | nats-server: must specify [-c, --config] option to check configuration file syntax
            -c missing.conf    | 1 | missing.conf: no such file or directory
            -P none/x -p -1    | 1 | Could not write pidfile: open none/x: no such file or directory
            -l none/x -p -1    | 1 | open none/x: no such file or directory
            --signal reload=ab | 1 | nats-server: invalid pid: ab
            """)
    void shouldEndAtOnce(String flags, int status, String output) throws Exception {
        try (ChildServer server = start(flags.strip().split(" "))) {
            // when
            List<String> lines = server.awaitOutput();

            // then
            assertThat(lines).anyMatch(line -> line.contains(output));
            assertThat(server.awaitExit()).isEqualTo(status);
        }
    }

    @Test
    void shouldLetFlagsWinOverTheFileAndTheFileOverProperties() throws Exception {
        // given
        Files.writeString(
                folder.resolve("application.yaml"),
                "nats.broker: {host: 127.0.0.1, port: 1, server-name: by-property, max-payload: 3000B}\n");
        Files.writeString(folder.resolve("nats.conf"), "port: 2, server_name: by-file\n");
        try (ChildServer server = start("-c", "nats.conf", "-p", "-1")) {
            // when
            String info = ChildServer.infoAt(server.awaitReady());

            // then
            assertThat(info).contains("\"server_name\":\"by-file\"").contains("\"max_payload\":3000");
        }
    }

    @Test
    void shouldTakePropertiesOnTheCommandLine() throws Exception {
        try (ChildServer server = start("--nats.broker.host=127.0.0.1", "--nats.broker.port=-1")) {
            assertThat(ChildServer.infoAt(server.awaitReady())).startsWith("INFO {");
        }
    }

    @Test
    void shouldNotStartWithAPasswordThatYamlChanges() throws Exception {
        // given
        Files.writeString(
                folder.resolve("application.yaml"),
                "nats.broker: {host: 127.0.0.1, port: -1, authorization: {user: app, password: 0123}}\n");
        try (ChildServer server = start()) {
            // when
            List<String> lines = server.awaitOutput();

            // then
            assertThat(String.join("\n", lines))
                    .contains("nats.broker.authorization.password", "application.yaml", "in quotes");
            assertThat(server.awaitExit()).isEqualTo(1);
        }
    }

    @Test
    void shouldSayWhichPropertyIsWrong() throws Exception {
        try (ChildServer server = start("--nats.broker.max-payload=many")) {
            // when
            List<String> lines = server.awaitOutput();

            // then
            assertThat(lines)
                    .anyMatch(line -> line.startsWith("nats-server: ") && line.contains("nats.broker.max-payload"));
            assertThat(server.awaitExit()).isOne();
        }
    }

    @Test
    void shouldTestAFileWithoutStarting() throws Exception {
        // given
        Files.writeString(folder.resolve("good.conf"), "port: -1\n");
        Files.writeString(folder.resolve("bad.conf"), "port: -1\nunheard_of: 1\n");
        try (ChildServer good = start("-t", "-c", "good.conf");
                ChildServer bad = start("-t", "-c", "bad.conf")) {
            // then
            assertThat(good.awaitLine("is valid"))
                    .startsWith("nats-server: configuration file good.conf is valid (sha256:");
            assertThat(good.awaitExit()).isZero();
            bad.awaitLine("bad.conf:2:1: unknown field \"unheard_of\"");
            assertThat(bad.awaitExit()).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "max_payload: 70MB | cannot be higher than max_pending",
                "log_file: 'missing/nats.log' | error opening file: open missing/nats.log: no such file or directory",
                "pid_file: '.' | Could not write pidfile: open .: is a directory"
            })
    void shouldRefuseInATestWhatNoStartAccepts(String setting, String message) throws Exception {
        // given
        Files.writeString(folder.resolve("nats.conf"), "listen: '127.0.0.1:-1'\n" + setting + "\n");
        try (ChildServer test = start("-t", "-c", "nats.conf");
                ChildServer server = start("-c", "nats.conf")) {
            // then
            assertThat(test.awaitLine(message)).startsWith("nats-server: ");
            assertThat(test.awaitExit()).isOne();
            server.awaitLine(message);
            assertThat(server.awaitExit()).isOne();
        }
    }

    @Test
    void shouldKeepTheUsersWhenTheFileIsEmptyAtAReload() throws Exception {
        // given
        Path file = folder.resolve("nats.conf");
        Files.writeString(file, "authorization { user: a, password: b }\n");
        try (ChildServer server = start("-a", "127.0.0.1", "-p", "-1", "-c", "nats.conf")) {
            int port = server.awaitReady();

            // when
            Files.writeString(file, "# to be written\n");
            server.signal("HUP");

            // then
            assertThat(server.awaitLine("[ERR] Failed to reload server configuration"))
                    .contains("nats.conf is missing or empty");
            assertThat(ChildServer.infoAt(port)).contains("\"auth_required\":true");
        }
    }

    @Test
    void shouldSendSignalsByCommand() throws Exception {
        try (ChildServer server = start("-a", "127.0.0.1", "-p", "-1")) {
            server.awaitReady();

            // when
            try (ChildServer command = start("--signal", "term=" + server.pid())) {
                assertThat(command.awaitExit()).isZero();
            }

            // then
            assertThat(server.awaitExit()).isZero();
        }
    }

    private static void awaitFile(Path file, ChildServer server) {
        while (!Files.exists(file)) {
            requireAlive(server, file.toString());
            Thread.onSpinWait();
        }
    }

    private static void awaitText(Path file, String text, ChildServer server) throws IOException {
        while (!Files.readString(file).contains(text)) {
            requireAlive(server, text);
            Thread.onSpinWait();
        }
    }

    /** The page, at the first request for it. */
    private static String page(String url) throws IOException {
        try (InputStream in = URI.create(url).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void requireAlive(ChildServer server, String awaited) {
        if (ProcessHandle.of(server.pid()).isEmpty()) {
            throw new AssertionError("the server ended before there was " + awaited);
        }
    }
}
