package dev.natsbroker.broker.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tests of old data run on what is recorded, so they would not notice that a release's data is missing. */
class RecordedReleasesTest {
    private static final Path ROOT = Path.of("..");
    private static final String RELEASES = "nats-broker-app/src/test/resources/dev/natsbroker/app/upgrade/releases.txt";

    @ParameterizedTest
    @CsvSource({
        "0.1.0, nats-broker, dev/natsbroker/broker/release/names/%s.txt",
        "0.2.0, nats-broker, dev/natsbroker/broker/release/%s/cluster-killed.zip",
        "0.4.0, nats-spring, dev/natsbroker/spring/outbox/release/%s/h2.sql",
        "0.5.0, nats-autoconfigure, store-%s.zip",
        "0.5.0, nats-spring-debezium, store-%s.zip"
    })
    void shouldHaveTheDataOfEachReleaseThatStoredIt(String first, String module, String file) throws IOException {
        List<String> releases = Files.readAllLines(ROOT.resolve(RELEASES)).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .filter(release -> Version.parse(release).compareTo(Version.parse(first)) >= 0)
                .toList();

        assertThat(releases)
                .startsWith(first)
                .map(release -> ROOT.resolve(module + "/src/test/resources/" + file.formatted(release)))
                .allSatisfy(recorded -> assertThat(recorded).isNotEmptyFile());
    }
}
