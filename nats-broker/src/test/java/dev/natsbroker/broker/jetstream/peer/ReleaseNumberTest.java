package dev.natsbroker.broker.jetstream.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.BrokerVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleaseNumberTest {

    @Test
    void shouldBeThatOfTheProduct() {
        assertThat(BrokerVersion.product())
                .as("the version is changed with .ci/set-version")
                .startsWith("natsbroker " + ReleaseNumber.OWN + '.');
    }

    @ParameterizedTest
    @CsvSource({"0,0.4 or earlier", "2,0.2", "6,0.6", "999,number 999", "-1,number -1"})
    void shouldNameOnlyTheReleasesThatItKnows(int number, String name) {
        assertThat(new ReleaseNumber(number)).hasToString(name);
    }
}
