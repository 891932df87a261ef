package dev.natsbroker.broker.mqtt.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/** Each normative statement of the two standards has a test, or a reason in {@code docs/internals/mqtt-conformance.md}. */
class StatementCoverageTest {

    private static final String OF_VERSION_3 = """
            1.5.3-1..3 2.2.2-1..2 2.3.1-1..7 3.1.0-1..2 3.1.2-1..24 3.1.3-1..11 3.1.4-1..5 3.2.0-1 3.2.2-1..6
            3.3.1-1..12 3.3.2-1..3 3.3.4-1 3.3.5-1..2 3.6.1-1 3.8.1-1 3.8.3-1..4 3.8.4-1..6 3.9.3-1..2 3.10.1-1
            3.10.3-1..2 3.10.4-1..6 3.12.4-1 3.14.1-1 3.14.4-1..3 4.1.0-1..2 4.3.1-1 4.3.2-1..2 4.3.3-1..2 4.4.0-1
            4.5.0-1..2 4.6.0-1..6 4.7.1-1..3 4.7.2-1 4.7.3-1..4 4.8.0-1..2 6.0.0-1..4 7.0.0-1..2 7.1.1-1 7.1.2-1
            """;
    private static final String OF_VERSION_5 = """
            1.5.4-1..3 1.5.5-1 1.5.7-1 2.1.3-1 2.2.1-2..6 2.2.2-1 3.1.0-1..2 3.1.2-1..30 3.1.3-1..12 3.1.4-1..6
            3.2.0-1..2 3.2.2-1..22 3.3.1-1..13 3.3.2-1..20 3.3.4-1..10 3.4.2-1..3 3.5.2-1..3 3.6.1-1 3.6.2-1..3
            3.7.2-1..3 3.8.1-1 3.8.3-1..5 3.8.4-1..8 3.9.2-1..2 3.9.3-1..2 3.10.1-1 3.10.3-1..2 3.10.4-1..6
            3.11.2-1..2 3.11.3-1..2 3.12.4-1 3.14.0-1 3.14.1-1 3.14.2-1..4 3.14.4-1..3 3.15.1-1 3.15.2-1..3
            4.1.0-1..2 4.2.0-1 4.3.1-1 4.3.2-1..5 4.3.3-1..13 4.4.0-1..2 4.5.0-1..2 4.6.0-1..6 4.7.0-1 4.7.1-1..2
            4.7.2-1 4.7.3-1..4 4.8.2-1..6 4.9.0-1..3 4.12.0-1..7 4.12.1-1..2 4.13.1-1 4.13.2-1 6.0.0-1..4
            """;
    private static final Pattern RANGE = Pattern.compile("(\\d+\\.\\d+\\.\\d+-)(\\d+)(?:\\.\\.(\\d+))?");
    private static final Path PAGE = Path.of("../docs/internals/mqtt-conformance.md");

    @Test
    void shouldAccountForEachStatementOfVersion3() throws IOException {
        assertAccountedFor(ids(OF_VERSION_3).toList(), tested(Normative::v3), explained(1));
    }

    @Test
    void shouldAccountForEachStatementOfVersion5() throws IOException {
        assertAccountedFor(ids(OF_VERSION_5).toList(), tested(Normative::v5), explained(2));
    }

    private static void assertAccountedFor(List<String> all, List<String> tested, List<String> explained)
            throws IOException {
        assertThat(Stream.concat(tested.stream(), explained.stream())).containsExactlyInAnyOrderElementsOf(all);
        assertThat(Files.readString(PAGE))
                .contains("| %d | %d | %d |".formatted(all.size(), tested.size(), explained.size()));
    }

    private static List<String> tested(Function<Normative, String> version) {
        return ReflectionSupport.streamAllClassesInPackage(
                        MqttWire.class.getPackageName(), MqttWire.class::isAssignableFrom, name -> true)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .flatMap(method -> Stream.of(method.getAnnotationsByType(Normative.class)))
                .flatMap(normative -> ids(version.apply(normative)))
                .distinct()
                .toList();
    }

    private static List<String> explained(int column) throws IOException {
        return Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("|"))
                .flatMap(row -> ids(row.split("\\|", -1)[column]))
                .toList();
    }

    private static Stream<String> ids(String ranges) {
        return RANGE.matcher(ranges).results().flatMap(range -> {
            int first = Integer.parseInt(range.group(2));
            int last = range.group(3) == null ? first : Integer.parseInt(range.group(3));
            return IntStream.rangeClosed(first, last).mapToObj(number -> range.group(1) + number);
        });
    }
}
