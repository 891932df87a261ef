package dev.natsbroker.spring.debezium.resync;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VisibilityTest {
    @ParameterizedTest
    @CsvSource({
        "4294967289, true",
        "4294967290, false",
        "1, true",
        "2, false",
        "4, false",
        "1000, false",
        "2000000000, true"
    })
    void shouldKnowATransactionByItsLowBitsWhereTheyWrapAround(long transaction, boolean isSeen) {
        assertThat(Visibility.parse("4294967290:4294967300:4294967290,4294967298")
                        .sees(transaction))
                .isEqualTo(isSeen);
    }
}
