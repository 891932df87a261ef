package dev.natsbroker.spring.support;

import dev.natsbroker.spring.support.converter.CloudEventHeaders;
import dev.natsbroker.spring.support.converter.MediaTypes;
import dev.natsbroker.spring.support.converter.Payload;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.MessageHeaders;
import org.springframework.util.ClassUtils;

/**
 * Names the class of a payload in a header. The name has no package, since senders and receivers often have their own copies of a class.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class PayloadClasses {
    /** The header with the name. */
    public static final String HEADER = "Payload-Class";

    private static final String RECEIVED_MESSAGE = "nats_message";

    private static final ClassValue<List<String>> HEADER_VALUES = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            return List.of(MessageKeys.encode(ClassUtils.getShortName(asDeclared(type))));
        }
    };

    private PayloadClasses() {}

    /** The name under which values of this class are sent. */
    public static String nameOf(Class<?> type) {
        return HEADER_VALUES.get(type).get(0);
    }

    /** Whether a sender can name exactly this class, and not only its subclasses. */
    public static boolean canBeNamed(Class<?> type) {
        Class<?> named = asDeclared(type);
        return named == Map.class
                || named == List.class
                || named.isArray()
                || named.isEnum()
                || (named != Object.class && !Modifier.isAbstract(named.getModifiers()));
    }

    /** The class that a receiver would write in its signature. */
    private static Class<?> asDeclared(Class<?> type) {
        if (Map.class.isAssignableFrom(type)) {
            return Map.class;
        }
        if (Collection.class.isAssignableFrom(type)) {
            return List.class;
        }
        return type.isAnonymousClass()
                ? Objects.requireNonNull(type.getSuperclass())
                : ClassUtils.resolvePrimitiveIfNecessary(type);
    }

    /** Replaces a name that was copied from a received message. Text and bytes keep it, since they may be that message's payload. */
    static void describe(@Nullable Object value, Payload written, Headers headers, boolean namesClasses) {
        boolean isObject = value != null && !(value instanceof CharSequence || value instanceof byte[]);
        if ((isObject && !namesClasses) || (written.headers() != null && CloudEventHeaders.declareEvent(headers))) {
            headers.remove(HEADER);
        } else if (value != null && isObject) {
            headers.put(HEADER, HEADER_VALUES.get(value.getClass()));
        }
    }

    /** Removes a name that was copied from a received message to a text or to bytes other than that message's payload. */
    @SuppressWarnings("ReferenceEquality") // an equal name that is not the received one is the application's own
    static void removeIfOutdated(MessageHeaders copied, Payload written, Headers headers) {
        String name = headers.getFirst(HEADER);
        if (name != null && copied.get(RECEIVED_MESSAGE) instanceof Message source) {
            Headers received = source.getHeaders();
            if (received != null
                    && copied.get(HEADER) == received.getFirst(HEADER)
                    && name.equals(copied.get(HEADER))
                    && !Arrays.equals(written.bytes(), source.getData())) {
                headers.remove(HEADER);
            }
        }
    }

    /** Whether a payload can be an object of any class. Other clients often send JSON without a content type. */
    public static boolean mayBeAny(@Nullable Headers headers) {
        return headers == null
                || in(headers) == null
                || (!headers.containsKey(HEADER) && MediaTypes.in(headers) == null);
    }

    /** The name of a received payload's class; null if it is neither text nor bytes, and its sender has named none. */
    public static @Nullable String in(@Nullable Headers headers) {
        String named = headers == null ? null : headers.getFirst(HEADER);
        if (named != null) {
            return named;
        }
        String contentType = MediaTypes.in(headers);
        if (contentType == null) {
            return nameOf(byte[].class);
        }
        return contentType.startsWith("text/") ? nameOf(String.class) : null;
    }
}
