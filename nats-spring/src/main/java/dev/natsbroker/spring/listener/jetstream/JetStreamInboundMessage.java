package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.method.InboundMessage;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import io.nats.client.Message;
import io.nats.client.impl.NatsJetStreamMetaData;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a stream message for handler methods.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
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
        // the reply subject is for acknowledgements, not for replies
        target.remove(NatsHeaders.REPLY_TO);
        NatsJetStreamMetaData about = getNativeMessage().metaData();
        target.put(NatsHeaders.STREAM, about.getStream());
        target.put(NatsHeaders.CONSUMER, about.getConsumer());
        target.put(NatsHeaders.STREAM_SEQUENCE, about.streamSequence());
        target.put(NatsHeaders.DELIVERY, about.deliveredCount());
        target.put(NatsHeaders.TIMESTAMP, about.timestamp());
    }
}
