package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parameters by which a stranger could make more of a monitoring page than it is. */
class HostileQueriesTest {
    @AutoClose
    private final MonitoredBroker broker = MonitoredBroker.start();

    @Test
    void shouldNotWrapAPageInAScript() {
        HttpResponse<String> response = broker.get("/varz?callback=steal");

        assertThat(response.body()).startsWith("{");
        assertThat(response.headers().firstValue("content-type")).hasValue("application/json");
    }

    @ParameterizedTest
    @CsvSource({"connz, 2147483647", "connz, 9223372036854775807", "subsz, 2147483647", "subsz, 9223372036854775807"})
    void shouldNotOverflowWhenPaging(String page, String most) {
        try (WireClient client = broker.connect()) {
            client.send("SUB a 1\r\nSUB b 2\r\n");

            assertThat(broker.get("/" + page + "?subs=1&offset=1&limit=" + most).statusCode())
                    .isEqualTo(200);
            assertThat(broker.get("/" + page + "?subs=1&limit=" + most + "&offset=" + most)
                            .statusCode())
                    .isEqualTo(200);
        }
    }
}
