package dev.natsbroker.broker.mqtt.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import org.junit.jupiter.api.Test;

class MessageSnapshotTest {

    @Test
    void shouldShareOnlyAnEqualPayload() {
        Message message = new OutboundMessage()
                .to(new byte[] {'a'})
                .body(MqttHeaders.block("A:b\r\n"), new byte[] {1, 2})
                .view();
        byte[] equal = {1, 2};

        assertThat(MessageSnapshot.of(message, equal).payload()).isSameAs(equal);
        assertThat(MessageSnapshot.of(message, new byte[] {1, 3}).payload()).containsExactly(1, 2);
    }
}
