package dev.natsbroker.broker.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UrlSecretsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nats://anna:secret@h:4222 | nats://[REDACTED]@h:4222",
                "nats://token@h | nats://[REDACTED]@h",
                "udp://u:p@ss/w#rd?@h:514/x is wrong | udp://[REDACTED]@h:514/x is wrong",
                "[nats://a:b@h, nats://c:d@i] | [nats://[REDACTED]@h, nats://[REDACTED]@i]",
                "no URL: anna:x@example.com | no URL: anna:x@example.com",
                "http://h:8222/varz | http://h:8222/varz",
                "http://h/a@b | http://h/a@b"
            })
    void shouldHideWhatStandsBeforeTheHost(String text, String shown) {
        assertThat(UrlSecrets.hide(text)).isEqualTo(shown);
    }
}
