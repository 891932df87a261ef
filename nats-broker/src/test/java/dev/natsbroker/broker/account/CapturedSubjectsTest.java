package dev.natsbroker.broker.account;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Slf4jLog;
import dev.natsbroker.broker.subject.SubjectPairing;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class CapturedSubjectsTest {
    private final Account exporter = new Account("E", false);
    private final Account importer = new Account("I", false);

    private void importStream(String subject, String to) {
        importer.captured()
                .ofStreamImports(List.of(
                        new StreamImport(exporter, SubjectPairing.of(subject, to), importer, false, new Slf4jLog())));
    }

    private boolean isCaptured(String subject) {
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        return exporter.captured().match(bytes, 0, bytes.length);
    }

    @Test
    void shouldFollowTheImportsOfAnAccountWithStreams() {
        importer.captured().ofStream("S", List.of("in.eu.*"), false);

        importStream("prices.*.*", "in.$2.$1");
        assertThat(isCaptured("prices.tea.eu")).isTrue();
        assertThat(isCaptured("prices.eu.tea")).isFalse();

        importStream("rates.>", "in.>");
        assertThat(isCaptured("prices.tea.eu")).isFalse();
        assertThat(isCaptured("rates.eu.tea")).isTrue();

        importer.captured().ofStreamImports(List.of());
        assertThat(isCaptured("rates.eu.tea")).isFalse();
    }

    @Test
    void shouldLetAnImporterRecordAllSubjects() {
        importStream(">", "in.>");

        importer.captured().ofStream("S", List.of("in.>"), false);

        assertThat(isCaptured("prices.tea")).isFalse();
    }
}
