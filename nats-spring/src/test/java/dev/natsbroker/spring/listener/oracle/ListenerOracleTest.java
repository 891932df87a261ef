package dev.natsbroker.spring.listener.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds the listener to its record: the calls, the error handler's calls, and the answer to each message on the wire. A change of structure leaves
 * the record alone. After an intended change of behavior, copy {@code target/listener-oracle.txt} over it, and read the difference.
 */
@Tag("full")
class ListenerOracleTest {
    private static final Path RECORD = Path.of("src/test/resources/listener-oracle.txt");
    private static final Path FOUND = Path.of("target/listener-oracle.txt");

    private static final List<String> found = new ArrayList<>();

    @RegisterExtension
    static final BrokerFixture nats = BrokerFixture.inVirtualTime();

    static List<Scenario> scenarios() {
        return Scenario.all();
    }

    @AfterAll
    static void keepWhatWasFound() throws IOException {
        Files.write(FOUND, found);
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void shouldCallAndAnswerAsRecorded(Scenario scenario) throws Exception {
        List<String> lines = new ScenarioRun(scenario, nats).play();
        found.addAll(lines);

        assertThat(lines)
                .containsExactlyElementsOf(Files.readAllLines(RECORD).stream()
                        .dropWhile(line -> !line.equals(scenario.toString()))
                        .limit(lines.size())
                        .toList());
    }
}
