package dev.natsbroker.spring.listener.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.natsbroker.spring.listener.jetstream.answer.Batch;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import io.nats.client.impl.NatsMessage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldAcksTest {
    private static Delivery unconfirmable() {
        NatsMessage message = new NatsMessage("in.new", null, new byte[0]) {
            @Override
            public void ackSync(Duration timeout) {
                throw new IllegalStateException("The connection is closed");
            }
        };
        return Delivery.ofFetched(message, Duration.ofSeconds(1));
    }

    @Test
    void shouldReleaseEveryDeliveryOfABatchIfAnAckFails() {
        List<Delivery> batch = List.of(unconfirmable(), unconfirmable());
        batch.forEach(Delivery::holdAck);
        new Batch(batch).ackSync();

        assertThatIllegalStateException().isThrownBy(() -> Delivery.releaseAcks(batch, true));

        assertThat(batch).noneMatch(Delivery::isSettled);
        batch.forEach(Delivery::ack);
        assertThat(batch).allMatch(Delivery::isAnswered);
    }
}
