package dev.natsbroker.spring.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Applications get the connector that the tests run with, or a warning. */
class DebeziumVersionTest {
    private static final String TESTED = io.debezium.connector.postgresql.Module.version();

    @ParameterizedTest
    @ValueSource(strings = {"../nats-broker-bom/pom.xml", "../docs/change-data-capture.md"})
    void shouldGiveApplicationsTheTestedVersion(Path file) {
        assertThat(file)
                .content()
                .containsIgnoringWhitespaces("debezium-connector-postgres</artifactId><version>" + TESTED + "<");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void shouldNameOnlyAnUntestedVersion(CapturedOutput output) {
        PostgresLog.warnIfUntested("tested", TESTED);
        PostgresLog.warnIfUntested("shop", "3.0.0.Final");

        assertThat(output).contains("'shop'", "3.0.0.Final; use " + TESTED).doesNotContain("'tested'");
    }
}
