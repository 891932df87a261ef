package dev.natsbroker.spring.debezium;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Applications get the connector that the tests run with, a warning, or no start. */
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
        PostgresLog.requireTested("tested", "connector", TESTED);
        PostgresLog.requireTested("shop", "connector", TESTED.replace("Final", "CR1"));

        assertThat(output).contains("'shop'", "CR1; use " + TESTED).doesNotContain("'tested'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.7.1.Final", "3.80.0.Final"})
    void shouldRefuseAnotherMinorVersion(String version) {
        assertThatThrownBy(() -> PostgresLog.requireTested("shop", "connector", version))
                .hasMessageContaining("connector " + version + "; use " + TESTED);
    }
}
