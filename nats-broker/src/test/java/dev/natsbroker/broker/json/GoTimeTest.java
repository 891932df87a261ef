package dev.natsbroker.broker.json;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GoTimeTest {

    @ParameterizedTest
    @CsvSource({
        "9999-12-31T23:59:59+01:00, 9999-12-31T22:59:59Z",
        "0001-01-01T00:00:00+01:00, 0000-12-31T23:00:00Z",
        "9999-12-31T23:59:59-05:00, 9999-12-31T23:59:59.999999999Z",
        "0000-01-01T00:00:00+01:00, 0000-01-01T00:00:00Z",
        // as earlier releases have stored those two
        "+10000-01-01T04:59:59Z, 9999-12-31T23:59:59.999999999Z",
        "-0001-12-31T23:00:00Z, 0000-01-01T00:00:00Z"
    })
    void shouldStayWithinTheYearsThatCanBeWritten(String given, String written) {
        assertThat(GoJson.text(GoTime.parse(given))).isEqualTo(written);
    }
}
