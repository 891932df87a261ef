package dev.natsbroker.spring.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.release.ReleasedPropertiesContract;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.unit.DataSize;

class ReleasedSourcePropertiesTest extends ReleasedPropertiesContract {
    /** The metadata has only the map of the sources. */
    @Test
    void shouldKeepTheNamesAndDefaultsWithinASourceOfRelease050() {
        StandardEnvironment environment = new StandardEnvironment();
        TestPropertyValues.of(
                        "nats.sources.plain.properties.a.b=c",
                        "nats.sources.off.enabled=false",
                        "nats.sources.tuned.subject-prefix=db",
                        "nats.sources.tuned.delete-ttl=1h",
                        "nats.sources.tuned.max-slot-size=2GB")
                .applyTo(environment);

        assertThat(SourceSettings.bindAll(environment))
                .isEqualTo(Map.of(
                        "plain",
                        new SourceSettings(true, "cdc", null, DataSize.ofGigabytes(1), Map.of("a.b", "c")),
                        "tuned",
                        new SourceSettings(true, "db", Duration.ofHours(1), DataSize.ofGigabytes(2), Map.of())));
    }
}
