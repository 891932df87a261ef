package dev.natsbroker.spring.support;

import dev.natsbroker.spring.support.converter.HeaderTexts;
import dev.natsbroker.spring.support.converter.ValueClass;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.util.Assert;

/**
 * Keeps the {@linkplain PublishInstructions#staysBehind instructions} of a received message out of the messages that copy its headers. They are
 * marked where an application gets them, and left out where it publishes. The same header counts if the application sets it itself. Thread-safe.
 *
 * <p>Design note: the mark goes with the headers, not with the thread, because they may be copied anywhere and at any later time. In a map it is
 * a second, local header with the same value. The client library's {@link Headers} have no place for one, but their copies share the list of
 * each header's values, while {@code put} makes a new list. So those lists are remembered for as long as they are in use.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class CopiedHeaders {
    private static final String LOCAL_PREFIX = "nats_";
    private static final String MARK_PREFIX = LOCAL_PREFIX + "received_";
    private static final String BUCKET = LOCAL_PREFIX + "bucket";
    private static final String KEY_IN_BUCKET = LOCAL_PREFIX + "key";
    private static final WeakIdentitySet RECEIVED = new WeakIdentitySet();

    private CopiedHeaders() {}

    /** Checks that a copy of marked headers is recognized, and that the same value is not if the application sets it. */
    public static void check() {
        String id = NatsJetStreamConstants.MSG_ID_HDR;
        Headers received = new Headers().put(id, "1");
        mark(received, id::equals);
        Assert.state(
                toSend(new Headers(received)).isEmpty()
                        && toSend(new Headers(received).put(id, received.get(id)))
                                .containsKey(id),
                "copies of its headers do not share their lists of values");
    }

    /** What this class needs in a native image. */
    public static void registerHints(RuntimeHints hints) {
        hints.reflection().registerType(Headers.class, type -> type.withField(ValueLists.FIELD));
    }

    /** Marks the instructions of a received message that is passed to the application, and returns it. */
    public static Message mark(Message received) {
        Headers headers = received.getHeaders();
        if (headers != null) {
            mark(headers, CopiedHeaders::isMarked);
        }
        return received;
    }

    private static void mark(Headers headers, Predicate<String> names) {
        for (Map.Entry<String, List<String>> header : ValueLists.of(headers).entrySet()) {
            if (names.test(header.getKey())) {
                RECEIVED.add(header.getValue());
            }
        }
    }

    private static boolean isMarked(String name) {
        return name.equals(MessageKeys.WIRE_HEADER) || PublishInstructions.staysBehind(name);
    }

    /** Headers with only the key of a received message. */
    public static Headers ofCopiedKey(String encoded) {
        Headers headers = new Headers().put(MessageKeys.WIRE_HEADER, encoded);
        mark(headers, name -> true);
        return headers;
    }

    /** Puts the headers that are {@linkplain #toSend sent} into {@code to}. A key that is only copied does not replace one that is there. */
    public static void putAll(Headers from, Headers to) {
        for (Map.Entry<String, List<String>> header :
                ValueLists.of(toSend(from)).entrySet()) {
            String name = header.getKey();
            if (!name.equals(MessageKeys.WIRE_HEADER) || !RECEIVED.contains(header.getValue())) {
                to.put(name, header.getValue());
            } else if (!to.containsKey(name)) {
                mark(to.put(name, header.getValue()), name::equals);
            }
        }
    }

    /** Puts a header of a received message into the map for the application. The key is also put as text, which is what a copy sends. */
    public static void putReceived(Map<String, Object> target, String name, List<String> values) {
        Object value = values.size() == 1 ? values.get(0) : List.copyOf(values);
        target.put(name, value);
        boolean isKey = name.equals(MessageKeys.WIRE_HEADER);
        if (isKey) {
            target.put(MessageKeys.TEXT_HEADER, MessageKeys.decode(values.get(0)));
        }
        if (isKey || PublishInstructions.staysBehind(name)) {
            target.put(MARK_PREFIX + name, value);
        }
    }

    /** The name of the header that {@code name} is the mark of; null if it is no mark. */
    public static @Nullable String markedBy(String name) {
        return name.startsWith(MARK_PREFIX) ? name.substring(MARK_PREFIX.length()) : null;
    }

    /**
     * Passes on those of an application's headers that are sent: neither copied instructions nor local headers, and the key in its encoding.
     *
     * @throws IllegalArgumentException if the key is not valid
     */
    public static void forEachToSend(Map<?, ?> headers, BiConsumer<String, Object> action) {
        headers.forEach((key, value) -> {
            if (key != null
                    && value != null
                    && !(value instanceof BatchValues)
                    && isSent(key.toString(), value, headers)) {
                action.accept(key.toString(), value);
            }
        });
        Object key = keyIn(headers);
        if (key != null && !isReplaced(MessageKeys.WIRE_HEADER, headers)) {
            action.accept(MessageKeys.WIRE_HEADER, MessageKeys.encode(textOf(key)));
        }
        if (headers.containsKey(KEY_IN_BUCKET) && !headers.containsKey(BUCKET)) {
            HeaderTexts.warnOfKeyInBucket(KEY_IN_BUCKET);
        }
    }

    /** Whether the application has given these headers a key, other than by copying that of a received message. */
    public static boolean haveOwnKey(Map<?, ?> headers) {
        Object key = keyIn(headers);
        Object encoded = headers.get(MessageKeys.WIRE_HEADER);
        if (encoded != null && isSent(MessageKeys.WIRE_HEADER, encoded, headers)) {
            return true;
        }
        return key != null && !(encoded instanceof String copied && key.equals(MessageKeys.decode(copied)));
    }

    @SuppressWarnings("ReferenceEquality") // an equal value that is not the received one is the application's own
    private static boolean isSent(String name, Object value, Map<?, ?> headers) {
        return !name.startsWith(LOCAL_PREFIX) && !(isMarked(name) && value == headers.get(MARK_PREFIX + name));
    }

    private static @Nullable Object keyIn(Map<?, ?> headers) {
        Object key = headers.get(MessageKeys.TEXT_HEADER);
        return key instanceof BatchValues ? null : key;
    }

    private static boolean isReplaced(String name, Map<?, ?> headers) {
        Object received = headers.get(MARK_PREFIX + name);
        Object value = headers.get(name);
        return received != null && value != null && !value.equals(received);
    }

    private static String textOf(Object key) {
        if (key.getClass().isArray()) {
            throw new IllegalArgumentException("The message key is a "
                    + key.getClass().getSimpleName() + ", but must be text, or an object that toString() identifies");
        }
        return ValueClass.textOf(key);
    }

    /** Returns the headers without copied instructions, and with the key in its encoding. They are not modified. */
    public static Headers toSend(Headers headers) {
        Headers sent = headers;
        for (Map.Entry<String, List<String>> header : ValueLists.of(headers).entrySet()) {
            String name = header.getKey();
            if (PublishInstructions.staysBehind(name) && RECEIVED.contains(header.getValue())) {
                sent = new Headers(sent, false, new String[] {name});
            }
        }
        String key = sent.getFirst(MessageKeys.TEXT_HEADER);
        if (key != null) {
            sent = new Headers(sent, false, new String[] {MessageKeys.TEXT_HEADER})
                    .put(MessageKeys.WIRE_HEADER, MessageKeys.encode(key));
        }
        return sent;
    }
}
