package dev.natsbroker.broker.jetstream.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.BrokerVersion;
import java.util.List;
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
    @CsvSource({"2,0.2", "6,0.6", "999,number 999", "-1,number -1"})
    void shouldNameOnlyTheReleasesThatItKnows(int number, String name) {
        assertThat(new ReleaseNumber(number)).hasToString(name);
    }

    @Test
    void shouldShowAllCapabilitiesToServersThatKnowNoReleaseNumber() {
        byte[] profile = Codec.encode(new ServerProfile("store", "C", List.of(), 1, 1));

        assertThat(new String(profile, UTF_8)).contains("\"importsStores\":true", "\"keepsMessages\":true");
    }

    @ParameterizedTest
    @CsvSource({"false,false,2", "true,false,3", "true,true,4"})
    void shouldTellAReleaseThatSendsNoNumberByItsProfile(boolean importsStores, boolean keepsMessages, int number) {
        ServerProfile profile = new ServerProfile("store", "C", List.of(), 1, 1, importsStores, keepsMessages, false);

        assertThat(ReleaseNumber.of(profile)).isEqualTo(new ReleaseNumber(number));
    }
}
