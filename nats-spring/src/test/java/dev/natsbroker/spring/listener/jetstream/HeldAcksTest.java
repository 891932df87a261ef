package dev.natsbroker.spring.listener.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.listener.ListenerCounters;
import dev.natsbroker.spring.listener.jetstream.handling.Counters;
import dev.natsbroker.spring.listener.jetstream.handling.Delivery;
import io.nats.client.impl.NatsMessage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldAcksTest {
    private static ListenerDelivery unconfirmable() {
        NatsMessage message = new NatsMessage("in.new", null, new byte[0]) {
            @Override
            public void ackSync(Duration timeout) {
                throw new IllegalStateException("The connection is closed");
            }
        };
        return new ListenerDelivery(
                message,
                new Delivery.DeliverySettings(true, Duration.ofSeconds(1), () -> false, NatsClock.system()),
                new Counters(new ListenerCounters()),
                null,
                0,
                null);
    }

    @Test
    void shouldReleaseEveryDeliveryOfABatchIfAnAckFails() {
        List<ListenerDelivery> batch = List.of(unconfirmable(), unconfirmable());
        batch.forEach(ListenerDelivery::holdAck);
        new ListenerDelivery.Batch(batch).ackSync();

        assertThatIllegalStateException().isThrownBy(() -> Delivery.releaseAcks(batch, true));

        assertThat(batch).noneMatch(ListenerDelivery::isSettled);
        batch.forEach(ListenerDelivery::ack);
        assertThat(batch).allMatch(ListenerDelivery::isAnswered);
    }
}
