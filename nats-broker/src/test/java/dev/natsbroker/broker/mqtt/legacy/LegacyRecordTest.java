package dev.natsbroker.broker.mqtt.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LegacyRecordTest {

    @ParameterizedTest
    @CsvSource({"a.b,a/b", "/.a./,/a/", "spBv1//0.*.>,spBv1.0/+/#", "a.//.b,a/./b", ">,#", "a+,", "a.>.b,"})
    void shouldTurnASubjectIntoItsFilter(String subject, @Nullable String filter) {
        assertThat(LegacyRecord.filterOf(subject)).isEqualTo(filter);
    }
}
