package dev.natsbroker.broker.monitoring.findings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FindingKindTest {

    private static final Pattern LABEL = Pattern.compile("`([a-z_]+)`");

    @Test
    void shouldHaveARowInTheManualForEachKind() throws IOException {
        List<String> documented = Files.readAllLines(Path.of("../docs/monitoring.md")).stream()
                .dropWhile(line -> !line.equals("| kind | warning | problem |"))
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> LABEL.matcher(row.split("\\|")[1]).results())
                .map(found -> found.group(1))
                .toList();

        assertThat(documented)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(FindingKind.values()).map(FindingKind::label).toList());
    }
}
