package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.client.pull.PackedMessage;
import io.nats.client.Message;
import io.nats.client.impl.AckType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Acknowledges deliveries that came in packs of one origin. */
enum PackAcks implements SharedAcks {
    INSTANCE;

    @Override
    public boolean stands(AckType answer) {
        return answer.terminal;
    }

    @Override
    public void mark(Message message, boolean acknowledged) {
        ((PackedMessage) message).setAcknowledged(acknowledged);
    }

    @Override
    public void acknowledge(List<Delivery> deliveries, @Nullable Duration confirmTimeout)
            throws InterruptedException, TimeoutException {
        List<PackedMessage> messages = new ArrayList<>(deliveries.size());
        for (Delivery delivery : deliveries) {
            messages.add((PackedMessage) delivery.message());
        }
        messages.get(0).origin().acknowledge(messages, confirmTimeout);
    }
}
