package dev.natsbroker.broker.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.UserLimits;
import dev.natsbroker.broker.json.GoJson;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class TokenLimitsTest {
    @ParameterizedTest
    @CsvSource({"null, 0, -1", "0, 0, -1", "-1, -1, -1", "7, 7, 7", "5000000000, 2147483647, 2147483647"})
    void shouldTakeZeroForNoLimitOnlyFromAnAuthCallout(String value, int presented, int granted) {
        JsonNode claims =
                GoJson.tree("{\"subs\":%1$s,\"payload\":%1$s}".formatted(value).getBytes(StandardCharsets.UTF_8));

        assertThat(TokenLimits.ofPresented(claims, 0, 0)).isEqualTo(new UserLimits(presented, presented, 0, false));
        assertThat(TokenLimits.ofGranted(claims, 0, 0)).isEqualTo(new UserLimits(granted, granted, 0, false));
    }
}
