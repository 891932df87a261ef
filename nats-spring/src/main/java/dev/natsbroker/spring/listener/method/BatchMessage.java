package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.support.BatchValues;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.MessageKeys;
import io.nats.client.Message;
import io.nats.client.impl.NatsJetStreamMetaData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.MessageHeaders;
import org.springframework.util.CollectionUtils;

/**
 * A batch as a Spring message. Its payload is the list of elements. The stream and the consumer are common to them; any other header is a list
 * with a value for each. Filled by the thread that handles the batch, before the method is called.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class BatchMessage extends ListenerMessage {
    private final ListenerMethod method;
    private final @Nullable String stream;
    private final List<Message> messages;
    private final List<@Nullable Object> elements;

    /** The values of the method's further lists, by the positions of those arguments. */
    private final Map<Integer, List<@Nullable Object>> furtherLists = new HashMap<>();

    /**
     * Creates a batch whose messages are still to be {@linkplain #add added}.
     *
     * @param stream the listener's stream; null for that of the first message
     */
    public BatchMessage(ListenerMethod method, @Nullable String stream, List<Message> messages) {
        this.method = method;
        this.stream = stream;
        this.messages = messages;
        this.elements = new ArrayList<>(messages.size());
    }

    /**
     * Adds the element of the next message, and reads what the method's other lists take from that message.
     *
     * @throws InvalidMessageException if one of those values cannot be read, or is not valid; the method must not get this batch then
     */
    public final void add(Message message, @Nullable Object element, List<SubjectPattern> subjects) {
        elements.add(element);
        ArgumentValidation validation = method.validation();
        if (method.furtherLists().isEmpty() && validation == null) {
            return;
        }
        SubjectPattern pattern = subjects.stream()
                .filter(subject -> subject.matches(message.getSubject()))
                .findFirst()
                .orElse(null);
        InboundMessage view = InboundMessage.ofStream(message, pattern);
        for (ListenerArgument argument : method.furtherLists()) {
            furtherLists
                    .computeIfAbsent(argument.position(), position -> new ArrayList<>())
                    .add(method.resolveElement(argument, view));
        }
        if (validation != null) {
            validation.checkElements(argument -> CollectionUtils.lastElement(valuesOf(argument)), view);
        }
    }

    final List<?> valuesOf(ListenerArgument argument) {
        return furtherLists.getOrDefault(argument.position(), elements);
    }

    @Override
    public final @Nullable Message getNativeMessage() {
        return null;
    }

    @Override
    public final String getSubject() {
        return messages.get(0).getSubject();
    }

    @Override
    public final @Nullable String getContentType() {
        return null;
    }

    @Override
    public final Object getPayload() {
        return elements;
    }

    @Override
    protected final void collectHeaders(Map<String, Object> target) {
        if (method.takesAllHeaders()) {
            List<MessageHeaders> all = messages.stream()
                    .map(message -> InboundMessage.ofStream(message, null).getHeaders())
                    .toList();
            all.stream()
                    .flatMap(headers -> headers.keySet().stream())
                    .distinct()
                    .filter(BatchMessage::isListed)
                    .forEach(name -> target.put(name, new BatchValues(all, name)));
        }
        NatsJetStreamMetaData first = messages.get(0).metaData();
        target.put(NatsHeaders.STREAM, stream == null ? first.getStream() : stream);
        target.put(NatsHeaders.CONSUMER, first.getConsumer());
    }

    /** Not those that converters and templates read as single values. */
    private static boolean isListed(String name) {
        return switch (name) {
            case MessageHeaders.CONTENT_TYPE,
                    NatsHeaders.CONTENT_TYPE,
                    NatsHeaders.NATIVE_MESSAGE,
                    MessageKeys.WIRE_HEADER -> false;
            default -> CopiedHeaders.markedBy(name) == null;
        };
    }
}
