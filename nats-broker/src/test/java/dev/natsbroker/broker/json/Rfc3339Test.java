package dev.natsbroker.broker.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Rfc3339Test {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0001-01-01T00:00:00Z",
                "1969-12-31T23:59:59.999999999Z",
                "2026-10-20T10:20:30Z",
                "2026-10-20T10:20:30.5Z",
                "2028-02-29T00:00:00.000000001Z",
                "2026-01-02T03:04:05.01023Z",
                "9999-12-31T23:59:59Z",
                "+10000-01-01T00:00:00Z"
            })
    void shouldWriteATimeWithoutTrailingZeros(String text) {
        assertThat(Rfc3339.format(Instant.parse(text))).isEqualTo(text);
    }
}
