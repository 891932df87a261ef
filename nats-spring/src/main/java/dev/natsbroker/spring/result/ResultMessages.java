package dev.natsbroker.spring.result;

import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.converter.DeclaredValue;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.impl.Headers;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.GenericMessage;

/** Converts the value of a result to what is sent. A collection of messages is a message for each, and any other collection is one payload. */
public final class ResultMessages {
    private static final Comparator<OutboundMessage> BY_CONTENT = Comparator.comparing(
                    OutboundMessage::body, Arrays::compare)
            .thenComparing(message -> Objects.toString(MessageKeys.in(message.headers()), ""));

    private ResultMessages() {}

    /** @param isDeclared see {@link ResultType#isSeveralMessages}; an empty collection does not show it */
    public static boolean areSeveral(Object value, boolean isDeclared) {
        if (isDeclared) {
            return value instanceof Iterable || value instanceof Object[];
        }
        for (Object element : value instanceof Collection<?> any ? any : Results.elementsOf(value)) {
            if (element != null && isMessage(element.getClass())) {
                return true;
            }
        }
        return false;
    }

    static boolean isMessage(Class<?> type) {
        return Message.class.isAssignableFrom(type) || io.nats.client.Message.class.isAssignableFrom(type);
    }

    /** @param type that of the payload, as far as it is declared */
    public static OutboundMessage one(Object value, Type type, PayloadConverters converters) {
        return value instanceof io.nats.client.Message message
                ? OutboundMessage.of(message.getData(), copyOf(message.getHeaders()), converters)
                : OutboundMessage.of(DeclaredValue.of(value, type), null, converters);
    }

    private static @Nullable Headers copyOf(@Nullable Headers headers) {
        return headers == null ? null : new Headers(headers);
    }

    /** Converts all before any is sent. A collection without an order is sorted, because a message's position gives it its id. */
    public static List<OutboundMessage> several(Object value, Type type, PayloadConverters converters) {
        List<OutboundMessage> messages = new ArrayList<>();
        for (Object element : value instanceof Iterable<?> any ? any : Results.elementsOf(value)) {
            if (element != null) {
                messages.add(one(element, type, converters));
            }
        }
        if (value instanceof Set<?> set && !set.spliterator().hasCharacteristics(Spliterator.ORDERED)) {
            messages.sort(BY_CONTENT);
        }
        return messages;
    }

    static @Nullable Object oneForEach(@Nullable Object values) {
        return values == null
                ? null
                : Results.elementsOf(values).stream()
                        .filter(Objects::nonNull)
                        .<Object>flatMap(value -> areSeveral(value, false) ? elementsOf(value) : Stream.of(value))
                        .map(value -> isMessage(value.getClass()) ? value : new GenericMessage<>(value))
                        .toList();
    }

    private static Stream<?> elementsOf(Object messages) {
        return messages instanceof Collection<?> any ? any.stream() : Stream.of((Object[]) messages);
    }
}
