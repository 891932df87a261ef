package dev.natsbroker.spring.cloud.stream.headers;

import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.support.ControlHeaders;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.PublishInstructions;
import dev.natsbroker.spring.support.converter.CloudEventHeaders;
import dev.natsbroker.spring.support.converter.HeaderTexts;
import io.nats.client.impl.Headers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.binder.BinderHeaders;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.messaging.MessageHeaders;

/**
 * Maps between Spring message headers and NATS headers. NATS headers are strings; the header {@link #TYPES} lists the headers of other types,
 * so that the receiver can restore them.
 *
 * <p>Headers that are specific to one message or one application are not mapped: server directives, channels and acknowledgements.
 */
public final class HeaderMapper {
    /** Header that lists the types of headers that were not plain strings. Each value is a type, a space and a header name. */
    public static final String TYPES = "Spring-Header-Types";

    private static final Set<String> LOCAL = Set.of(
            MessageHeaders.ID,
            MessageHeaders.TIMESTAMP,
            MessageHeaders.REPLY_CHANNEL,
            MessageHeaders.ERROR_CHANNEL,
            IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK,
            IntegrationMessageHeaderAccessor.CLOSEABLE_RESOURCE,
            IntegrationMessageHeaderAccessor.DELIVERY_ATTEMPT,
            IntegrationMessageHeaderAccessor.SOURCE_DATA,
            "spring.cloud.stream.sendto.destination",
            "target-protocol");

    private static final List<String> LOCAL_PREFIXES = List.of("nats_", "scst_");

    /** Creates a stateless mapper. */
    public HeaderMapper() {}

    private static boolean isLocal(String name) {
        return LOCAL.contains(name) || LOCAL_PREFIXES.stream().anyMatch(name::startsWith);
    }

    /** Returns the headers to send. Values that cannot be written as text are omitted, with a warning. */
    public Headers toNats(MessageHeaders headers) {
        Headers mapped = new Headers();
        List<String> types = new ArrayList<>();
        CopiedHeaders.forEachToSend(headers, (name, value) -> {
            if (name.equals(MessageHeaders.CONTENT_TYPE)) {
                OutboundMessage.putHeader(mapped, NatsHeaders.CONTENT_TYPE, List.of(value.toString()));
            } else if (!isLocal(name) && !name.equals(TYPES)) {
                put(name, value, mapped, types);
            }
        });
        if (!types.isEmpty()) {
            mapped.put(TYPES, types);
        }
        return mapped;
    }

    private static void put(String name, Object value, Headers target, List<String> types) {
        HeaderValues values =
                CloudEventHeaders.isAttribute(name) ? EventAttributes.write(value) : HeaderValues.of(value);
        if (values == null) {
            if (!HeaderTexts.valuesOf(value).isEmpty()) {
                HeaderTexts.warnOfOmitted(name, value);
            }
            return;
        }
        OutboundMessage.putHeader(target, name, values.texts());
        if (values.type() != null) {
            types.add(values.type() + " " + name);
        }
    }

    /** Converts the headers that a listener has received to headers for a channel. */
    public Map<String, Object> toSpring(MessageHeaders received) {
        Map<String, HeaderType> types = types(received.get(TYPES));
        Map<String, Object> mapped = new HashMap<>();
        received.forEach((name, value) -> {
            if (isForChannels(name)) {
                HeaderType type = isTypedBySenders(name) ? types.get(name) : null;
                mapped.put(name, ContentTypes.withoutClass(name, read(name, type, value)));
            }
        });
        mapped.put(BinderHeaders.NATIVE_HEADERS_PRESENT, true);
        return mapped;
    }

    private static Object read(String name, @Nullable HeaderType type, Object value) {
        if (type != null) {
            return HeaderValues.read(type, value);
        }
        return CloudEventHeaders.isAttribute(name) ? EventAttributes.read(value) : value;
    }

    /** Headers that start with {@code nats_} are set by the listener itself, which never takes them from the wire. */
    private static boolean isForChannels(String name) {
        String marked = CopiedHeaders.markedBy(name);
        if (marked != null) {
            return isForChannels(marked);
        }
        return name.startsWith("nats_")
                || (isOfSenders(name)
                        && !isLocal(name)
                        && !name.equals(TYPES)
                        // Spring would copy it to a function's result, which has another class.
                        && !name.equals(NatsHeaders.PAYLOAD_CLASS)
                        && !name.equalsIgnoreCase(NatsHeaders.CONTENT_TYPE));
    }

    /** Other applications must not be able to choose this application's channel, function or destination, or how its results are stored. */
    private static boolean isOfSenders(String name) {
        return !ControlHeaders.contains(name) && !PublishInstructions.contains(name);
    }

    /** A type would decode the value, and so change the subject that the application sees, or hide that a header is a received one. */
    private static boolean isTypedBySenders(String name) {
        return isOfSenders(name)
                && !name.equals(MessageHeaders.CONTENT_TYPE)
                && !name.equals(MessageKeys.WIRE_HEADER)
                && !PublishInstructions.staysBehind(name);
    }

    private static Map<String, HeaderType> types(@Nullable Object header) {
        Map<String, HeaderType> types = new HashMap<>();
        if (header == null) {
            return types;
        }
        for (Object entry : header instanceof Collection<?> several ? several : List.of(header)) {
            String[] typeAndName = entry.toString().split(" ", 2);
            HeaderType type = HeaderType.named(typeAndName[0]);
            if (type != null && typeAndName.length == 2) {
                types.put(typeAndName[1], type);
            }
        }
        return types;
    }
}
