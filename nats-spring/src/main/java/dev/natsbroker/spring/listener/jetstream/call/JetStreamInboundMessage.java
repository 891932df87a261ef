package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.method.InboundMessage;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import io.nats.client.Message;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Adapts a stream message for handler methods. */
public final class JetStreamInboundMessage extends InboundMessage {
    private final Ack ack;

    /**
     * Creates a view of {@code message}.
     *
     * @param pattern the filter subject that it matches, for {@code @DestinationVariable}; null if there are no variables to find
     * @param ack for handlers that acknowledge
     */
    public JetStreamInboundMessage(Message message, @Nullable SubjectPattern pattern, Ack ack) {
        super(message, pattern);
        this.ack = ack;
    }

    Ack ack() {
        return ack;
    }

    @Override
    protected void collectHeaders(Map<String, Object> target) {
        super.collectHeaders(target);
        collectMetadata(target);
    }
}
