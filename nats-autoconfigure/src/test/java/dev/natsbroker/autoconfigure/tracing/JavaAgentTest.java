package dev.natsbroker.autoconfigure.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link TracedApplication} with OpenTelemetry's Java agent, which exports nothing. */
@Tag("full")
@Tag("applications")
class JavaAgentTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private static final List<String> OUTPUT = new ArrayList<>();

    @BeforeAll
    @Timeout(600)
    static void runApplication(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("log");
        var command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-javaagent:target/agent/opentelemetry-javaagent.jar",
                "-Dotel.traces.exporter=none",
                "-Dotel.metrics.exporter=none",
                "-Dotel.logs.exporter=none",
                TracedApplication.class.getName());
        command.command().addAll(List.of(ClientFixture.properties(NATS.broker())));
        command.environment().keySet().removeIf(name -> name.startsWith("OTEL_"));
        command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process child =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            int status = child.waitFor();
            assertThat(status).as("%s", Files.readString(log)).isZero();
            OUTPUT.addAll(Files.readAllLines(log));
        } finally {
            child.destroyForcibly();
        }
    }

    /** The trace that each of the requests has found: {@code own}, {@code foreign} or {@code unrelated}. */
    private static List<String> tracesOf(String scenario) {
        return OUTPUT.stream()
                .filter(line -> line.startsWith(scenario + ": "))
                .map(line -> line.substring(scenario.length() + 2))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bucket read",
                "function of an update",
                "reactive publish",
                "publish with a key",
                "callback of a publish",
                "callback of a request",
                "listener of the outbox",
                "listener that a request has started"
            })
    void shouldStayInTheTraceOfItsRequest(String scenario) {
        assertThat(tracesOf(scenario)).hasSize(TracedApplication.REQUESTS).containsOnly("own");
    }

    @Test
    void shouldNotPutAMessageWithoutATraceIntoThatOfARequest() {
        assertThat(tracesOf("message without a trace"))
                .hasSize(TracedApplication.REQUESTS)
                .doesNotContain("foreign");
    }
}
