package dev.natsbroker.samples.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The tutorial's application works with the permissions that it prints, which the manual shows, and says so when one is missing. */
@Tag("full")
@Tag("tutorial")
@ExtendWith(OutputCaptureExtension.class)
class TutorialPermissionsTest {
    private static final Path TUTORIAL = Path.of("../../docs/tutorial.md");
    private static final Path MANUAL = Path.of("../../docs/permissions.md");
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Pattern SUBJECT = Pattern.compile("(?m)^ *\"([^\"]+)\".*\n");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    Path folder;

    private Project project;
    private NatsBroker server;

    private static String shown() throws IOException {
        return Block.allOf(Files.readString(MANUAL)).stream()
                .map(Block::text)
                .filter(text -> text.startsWith("permissions:"))
                .findFirst()
                .orElseThrow()
                .strip();
    }

    static Stream<Arguments> lines() throws IOException {
        return SUBJECT.matcher(shown()).results().map(line -> Arguments.of(line.group(1), line.group()));
    }

    @Test
    void shouldWorkWithWhatItPrints(CapturedOutput log) throws Exception {
        start(shown(), LIMIT);
        assertThat(log.getAll()).contains(shown());

        orderTeaAndCoffee();
        await().atMost(LIMIT).until(() -> get("/dead-letters").contains("dead letters: 1"));
        post("/stock/coffee", "").join();

        await().atMost(LIMIT).until(() -> get("/report").contains("orders: 2, shipments: 2"));
        assertThat(get("/actuator/health/nats")).contains("\"UP\"");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("lines")
    void shouldBeDownAndNameTheSubjectWithoutALine(String subject, String line) throws Exception {
        // An empty list would allow everything.
        start(shown().replace(line, "unused\n"), Duration.ofSeconds(1));

        orderTeaAndCoffee();
        var unused = post("/stock/cocoa", "");

        await().atMost(LIMIT)
                .dontCatchUncaughtExceptions()
                .untilAsserted(
                        () -> assertThat(get("/actuator/health/nats")).contains("\"DOWN\"", "permit " + subject));
    }

    private void start(String permissions, Duration provisionTimeout) throws Exception {
        Path store = folder.resolve("store");
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("""
                listen: "127.0.0.1:-1"
                jetstream { store_dir: '%s' }
                authorization { users: [ { user: shop, password: secret, %s } ] }
                """.formatted(store, permissions), BrokerOptions.defaults())
                .options();
        server = NatsBroker.start(options);
        project = new Project(folder);
        for (Block block : Block.allOf(Files.readString(TUTORIAL))) {
            if (List.of("java", "yaml", "sql").contains(block.language())) {
                project.write(block.text());
            }
        }
        project.write("""
                # src/main/resources/application-restricted.properties
                server.port=0
                server.shutdown=immediate
                management.endpoint.health.show-details=always
                nats.servers=%s
                nats.username=shop
                nats.password=secret
                nats.print-permissions=true
                nats.jetstream.provision-timeout=%s
                """.formatted(server.clientUri(), provisionTimeout));
        project.restart("restricted");
    }

    private void orderTeaAndCoffee() {
        String order = "{\"id\":%d,\"customer\":\"ann\",\"article\":\"%s\",\"quantity\":1}";
        post("/orders", order.formatted(1, "tea")).join();
        post("/orders", order.formatted(2, "coffee")).join();
    }

    private CompletableFuture<?> post(String path, String json) {
        return HTTP.sendAsync(
                request(path)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.discarding());
    }

    private String get(String path) throws Exception {
        return HTTP.send(request(path).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + project.port() + path));
    }

    @AfterEach
    void stop() {
        project.close();
        server.stop();
    }
}
