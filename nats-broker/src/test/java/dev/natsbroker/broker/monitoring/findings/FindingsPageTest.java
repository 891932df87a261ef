package dev.natsbroker.broker.monitoring.findings;

import static dev.natsbroker.broker.monitoring.GeneratedTable.code;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.GeneratedTable;
import dev.natsbroker.broker.monitoring.findings.RefusalChecks.Rule;
import dev.natsbroker.broker.refusal.RefusalCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The reference lists the findings and refusals as they are declared. {@code -Dgenerate} rewrites its tables. */
class FindingsPageTest {
    private static final Path FINDINGS = Path.of("../docs/reference/findings.md");
    private static final Path REFUSALS = Path.of("../docs/reference/refusals.md");

    @Test
    void shouldHaveARowForEachKind() throws IOException {
        GeneratedTable table = new GeneratedTable("| kind | warning | problem |");
        for (FindingKind kind : FindingKind.values()) {
            table.add(kind.label(), kind.warningIf(), kind.problemIf());
        }

        table.assertIsOn(FINDINGS);
    }

    @Test
    void shouldHaveARowForEachCause() throws IOException {
        GeneratedTable table = new GeneratedTable("| cause | finding | threshold |");
        for (RefusalCause cause : RefusalCause.values()) {
            Rule rule = RefusalChecks.ruleOf(cause);
            if (rule == null) {
                assertThat(Files.readString(REFUSALS))
                        .as("a cause that another check reports")
                        .contains(code(cause.label()));
            } else {
                table.add(cause.label(), code(rule.kind().label()), thresholdOf(rule));
            }
        }

        table.assertIsOn(REFUSALS);
    }

    private static String thresholdOf(Rule rule) {
        String condition = rule.counts().text();
        return condition.isEmpty() ? Integer.toString(rule.countMin()) : condition;
    }
}
