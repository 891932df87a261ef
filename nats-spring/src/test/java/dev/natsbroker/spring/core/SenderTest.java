package dev.natsbroker.spring.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SenderTest {
    private static Message with(String... values) {
        return NatsMessage.builder()
                .subject("a")
                .headers(new Headers().put(NatsHeaders.REQUEST_INFO, values))
                .build();
    }

    @Test
    void shouldReadAccountUserAndTags() {
        assertThat(Sender.of(with("{\"acc\":\"A\",\"user\":\"u\",\"tags\":[\"x\"]}")))
                .isEqualTo(new Sender("A", "u", List.of("x")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "{}", "[]", "{\"acc\":1}", "{\"acc\":\"A\"} {\"acc\":\"B\"}"})
    void shouldRejectWhatNoServerWrites(String values) {
        assertThatThrownBy(() -> Sender.of(with(values.split(" "))))
                .hasMessageContaining("must occur once, as a JSON object");
    }
}
