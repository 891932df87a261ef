package dev.natsbroker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server as a Spring Boot application: reloads, probes, the log and the common properties. */
@Tag("full")
@Tag("executable")
class SpringPropertiesTest {
    private static final String BROKER = "nats.broker: {host: 127.0.0.1, port: -1, http-port: -1}\n";

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    Path folder;

    private int monitoringPort;

    private ChildServer start(String yaml, String... flags) throws IOException {
        write("application.yml", BROKER + yaml);
        return ChildServer.start(folder, flags);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(folder.resolve(file).getParent());
        Files.writeString(folder.resolve(file), text);
    }

    private int awaitReady(ChildServer server) throws InterruptedException {
        monitoringPort = server.awaitPort("Starting http monitor");
        return server.awaitReady();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + monitoringPort + path));
    }

    private HttpResponse<String> get(String path) throws Exception {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    private int post(String path, String json) throws Exception {
        HttpRequest request = request(path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private static String logIn(Socket socket, String user, String password) throws IOException {
        socket.setSoTimeout(60_000);
        var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        lines.readLine();
        String login = "CONNECT {\"verbose\":false,\"user\":\"%s\",\"pass\":\"%s\"}\r\nPING\r\n";
        socket.getOutputStream().write(login.formatted(user, password).getBytes(StandardCharsets.UTF_8));
        return String.valueOf(lines.readLine());
    }

    private static boolean admits(int port, String user, String password) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            return logIn(socket, user, password).equals("PONG");
        }
    }

    private static String reload(ChildServer server) throws Exception {
        server.signal("HUP");
        return server.awaitLine("server configuration");
    }

    @ParameterizedTest
    @CsvSource({"-n, one", "-c, nats.conf"})
    void shouldReloadProfilesAndConfigTrees(String flag, String value) throws Exception {
        // given
        String users = "nats.broker.authorization.users: [{user: a, password: '${of-a}'}%s]\n";
        write("nats.conf", "server_name: one\n");
        write("secrets/of-a", "first");
        write("application-prod.yml", users.formatted(""));
        try (ChildServer server =
                start("spring: {profiles.active: prod, config.import: 'configtree:secrets/'}\n", flag, value)) {
            int port = awaitReady(server);
            assertThat(admits(port, "a", "first")).isTrue();

            // when
            write("secrets/of-a", "second");
            write("application-prod.yml", users.formatted(", {user: b, password: new}"));

            // then
            assertThat(reload(server)).contains("[INF] Reloaded").doesNotContain("null");
            assertThat(admits(port, "a", "first")).isFalse();
            assertThat(admits(port, "a", "second")).isTrue();
            assertThat(admits(port, "b", "new")).isTrue();
        }
    }

    @Test
    void shouldChangeNothingIfAReloadFails() throws Exception {
        // given
        String login = "nats.broker.authorization: {user: a, password: %s}\n";
        write("config/application.yml", login.formatted("first"));
        try (ChildServer server = start("")) {
            int port = awaitReady(server);
            String second = login.formatted("second");

            for (List<String> edit : List.of(
                    List.of("", "is missing or empty"),
                    List.of(second + "{", "cannot be read"),
                    List.of(second + "nats.broker.max-payload: many", "max-payload"),
                    List.of(second + "nats.broker.tls.bundle: absent", "absent"),
                    List.of(second + "nats.broker.server-name: other", "not supported"))) {
                // when
                write("config/application.yml", edit.get(0));

                // then
                assertThat(reload(server)).contains("[ERR] Failed to reload", edit.get(1));
                assertThat(admits(port, "a", "first")).isTrue();
                assertThat(admits(port, "a", "second")).isFalse();
                assertThat(get("/findingsz").body()).contains("reload");
            }
            Files.delete(folder.resolve("config/application.yml"));
            assertThat(reload(server)).contains("is missing or empty");

            write("config/application.yml", second + "management.endpoint.health.show-details: always");
            server.signal("HUP");
            server.awaitLine("[WRN] The change of management.endpoint.health.show-details is not in effect yet");
            assertThat(admits(port, "a", "second")).isTrue();
        }
    }

    @Test
    void shouldBeAliveButNotReadyInLameDuckMode() throws Exception {
        try (ChildServer server = start("nats.broker.lame-duck: {grace-period: 5m, duration: 10m}\n");
                Socket client = new Socket("127.0.0.1", awaitReady(server))) {
            // given
            assertThat(logIn(client, "", "")).isEqualTo("PONG");
            assertThat(get("/actuator/health/readiness").statusCode()).isEqualTo(200);
            assertThat(get("/actuator/loggers").statusCode()).isEqualTo(404);

            // when
            server.signal("USR2");
            server.awaitLine("Entering lame duck mode");

            // then
            assertThat(get("/actuator/health/readiness").statusCode()).isEqualTo(503);
            assertThat(get("/actuator/health/liveness").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void shouldChangeLevelsByEndpointAndByReloadInTheFormatOfNatsServer() throws Exception {
        String exposed = "management.endpoints.web.exposure.include: loggers, prometheus\n";
        try (ChildServer server = start(exposed)) {
            int port = awaitReady(server);
            assertThat(get("/actuator/prometheus").body())
                    .contains("nats_broker_connections ", "jvm_memory_used", "logback_events");

            // when
            assertThat(post("/actuator/loggers/dev.natsbroker", "{\"configuredLevel\":\"debug\"}"))
                    .isEqualTo(204);
            ChildServer.infoAt(port);

            // then
            assertThat(server.awaitLine("Client connection created")).matches("\\[\\d+] [\\d/]+ [\\d:.]+ \\[DBG] .*");

            // when
            write("application.yml", BROKER + exposed + "logging.level.dev.natsbroker.broker: trace\n");
            reload(server);

            // then
            assertThat(get("/actuator/loggers/dev.natsbroker.broker").body()).contains("TRACE");
            write("application.yml", BROKER + exposed);
            reload(server);
            assertThat(get("/actuator/loggers/dev.natsbroker.broker").body()).doesNotContain("TRACE");
        }
    }

    @Test
    void shouldWriteAStructuredLogAndAFile() throws Exception {
        try (ChildServer server = start("logging: {structured.format.console: ecs, file.name: logs/n.log}\n", "-D")) {
            // when
            server.awaitLine("Server is ready");
            String listening = Files.readString(folder.resolve("logs/n.log"));
            ChildServer.infoAt(
                    Integer.parseInt(listening.replaceAll("(?s).*client connections on [\\d.]+:(\\d+).*", "$1")));
            server.awaitLine("Client connection created");
            server.signal("TERM");

            // then
            assertThat(server.awaitOutput())
                    .allMatch(line -> line.startsWith("{\"@timestamp\""))
                    .anyMatch(line -> line.contains("\"level\":\"DEBUG\""));
            assertThat(folder.resolve("logs/n.log")).content().contains("INFO", "Server is ready", "Server Exiting");
        }
    }

    @Test
    void shouldTakeALevelFromAVariable() throws Exception {
        String script = "LOGGING_LEVEL_ROOT=warn SERVER_PORT=abc exec \"$@\"";
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                ChildServer server =
                        ChildServer.startThrough(script, folder, "-a", "127.0.0.1", "-p", "" + taken.getLocalPort())) {
            assertThat(server.awaitOutput())
                    .anyMatch(line -> line.contains("[FTL]"))
                    .noneMatch(line -> line.contains("[INF]"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SERVER_PORT=abc SERVER_NAME=x, SERVER_PORT has no effect",
        "LOGGING_LEVEL_ROOT=verbose SERVER_PORT=abc SERVER_SHUTDOWN=x, logging.level has no effect",
        "LOGGING_CONFIG=absent.xml, LOGGING_CONFIG has no effect",
        "LOGGING_FILE_NAME=start/below-a-file.log, LOGGING_FILE_NAME has no effect"
    })
    void shouldStartWithTheVariablesOfAnotherProgram(String variables, String warning) throws Exception {
        try (ChildServer server = ChildServer.startThrough(
                variables + " exec \"$@\"", folder, "-a", "127.0.0.1", "-p", "-1", "-m", "-1")) {
            server.awaitLine("[WRN] " + warning);
            awaitReady(server);
            assertThat(get("/actuator/health").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void shouldNameWhatToUseInsteadOfAPropertyWithoutEffect() throws Exception {
        try (ChildServer server = start("""
                server: {port: 9090, ssl.bundle: absent, server-header: x}
                management.server.port: 9090
                management.otlp.metrics.export.step: 1m
                management.metrics.tags.team: blue
                management.endpoint.shutdown.access: unrestricted
                management.endpoints.web.exposure.include: prometheus, shutdown
                spring.lifecycle.timeout-per-shutdown-phase: 1m
                spring.main.web-application-type: servlet
                logging.file: old.log
                """)) {
            awaitReady(server);
            assertThat(get("/actuator/prometheus").body()).contains("nats_broker_connections{team=\"blue\"}");

            // when
            post("/actuator/shutdown", "{}");

            // then
            assertThat(server.awaitExit()).isZero();
            assertThat(server.awaitOutput().stream().filter(line -> line.contains("[WRN]")))
                    .map(line -> line.replaceAll(".*\\[WRN] (\\S+) has no effect: .+", "$1"))
                    .containsExactlyInAnyOrder(
                            "server.port",
                            "server.ssl.bundle",
                            "server.server-header",
                            "management.server.port",
                            "management.otlp.metrics.export.step",
                            "spring.lifecycle.timeout-per-shutdown-phase",
                            "spring.main.web-application-type",
                            "logging.file");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "management.server.port: 9090, nats.broker.http-port",
        "management.server.address: 127.0.0.1, nats.broker.http-host",
        "management.endpoint.health.show-details: often, management.endpoint.health.show-details",
        "spring.main.banner-mode: loud, spring.main.banner-mode",
        "spring.config.import: absent.yml, absent.yml"
    })
    void shouldRefuseBeforeItAcceptsClients(String property, String named) throws Exception {
        try (ChildServer server = start(property)) {
            assertThat(server.awaitOutput())
                    .noneMatch(line -> line.contains("Listening"))
                    .last()
                    .asString()
                    .startsWith("nats-server: ")
                    .contains(named);
            assertThat(server.awaitExit()).isOne();
        }
    }
}
