package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.support.ControlHeaders;
import dev.natsbroker.spring.support.CopiedHeaders;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsJetStreamMetaData;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.support.DestinationVariableMethodArgumentResolver;

/**
 * Adapts a client library message for Spring's handler methods; the payload is its raw bytes.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class InboundMessage extends ListenerMessage {
    private final Message message;
    private final @Nullable SubjectPattern pattern;

    /**
     * Creates a view of {@code message}.
     *
     * @param pattern the subscription's pattern, for {@code @DestinationVariable}; null if there are no variables to find
     */
    public InboundMessage(Message message, @Nullable SubjectPattern pattern) {
        this.message = message;
        this.pattern = pattern;
    }

    /** Creates a view of a consumer's message, with its metadata among the headers. */
    public static InboundMessage ofStream(Message message, @Nullable SubjectPattern pattern) {
        return new InboundMessage(message, pattern) {
            @Override
            protected void collectHeaders(Map<String, Object> target) {
                super.collectHeaders(target);
                collectMetadata(target);
            }
        };
    }

    @Override
    public final Message getNativeMessage() {
        return message;
    }

    @Override
    public final byte[] getPayload() {
        return message.getData();
    }

    @Override
    public final String getSubject() {
        return message.getSubject();
    }

    @Override
    public final @Nullable String getContentType() {
        Headers headers = message.getHeaders();
        return headers == null ? null : headers.getFirst(NatsHeaders.CONTENT_TYPE);
    }

    /**
     * Collects the wire headers (a string, or a list of strings for multiple values) except {@link ControlHeaders}, then those of
     * {@link NatsHeaders}.
     */
    @Override
    protected void collectHeaders(Map<String, Object> target) {
        Headers headers = message.getHeaders();
        if (headers != null) {
            headers.forEach((name, values) -> {
                if (!ControlHeaders.contains(name)) {
                    CopiedHeaders.putReceived(target, name, values);
                }
            });
        }
        target.put(NatsHeaders.SUBJECT, message.getSubject());
        target.put(NatsHeaders.NATIVE_MESSAGE, CopiedHeaders.mark(message));
        putIfPresent(target, NatsHeaders.REPLY_TO, message.getReplyTo());
        putIfPresent(target, MessageHeaders.CONTENT_TYPE, getContentType());
        if (pattern != null && pattern.hasVariables()) {
            target.put(
                    DestinationVariableMethodArgumentResolver.DESTINATION_TEMPLATE_VARIABLES_HEADER,
                    pattern.variablesOf(message.getSubject()));
        }
    }

    /** Adds what a consumer says about its message. */
    protected final void collectMetadata(Map<String, Object> target) {
        // the reply subject is for acknowledgements, not for replies
        target.remove(NatsHeaders.REPLY_TO);
        NatsJetStreamMetaData about = getNativeMessage().metaData();
        target.put(NatsHeaders.STREAM, about.getStream());
        target.put(NatsHeaders.CONSUMER, about.getConsumer());
        target.put(NatsHeaders.STREAM_SEQUENCE, about.streamSequence());
        target.put(NatsHeaders.DELIVERY, about.deliveredCount());
        target.put(NatsHeaders.TIMESTAMP, about.timestamp());
    }

    private static void putIfPresent(Map<String, Object> target, String name, @Nullable String value) {
        if (value != null) {
            target.put(name, value);
        }
    }
}
