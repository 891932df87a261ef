package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.support.converter.Tombstones;
import java.util.HashMap;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;

/**
 * Base class for the Spring messages passed to handler methods. It costs one small object: headers are collected lazily, and have no generated
 * id or timestamp.
 *
 * <p>Read by the thread that handles the message and, later, by the thread that completes its result.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public abstract class ListenerMessage implements Message<Object> {
    private volatile @Nullable MessageHeaders headers;

    /** Creates a view whose headers are not collected yet. */
    protected ListenerMessage() {}

    /** The client library's original message; null if there is none, e.g. for a batch. */
    public abstract io.nats.client.@Nullable Message getNativeMessage();

    /** The subject for log messages and error replies; for a batch or a key, the closest equivalent. */
    public abstract String getSubject();

    /** Media type of the payload, null if unspecified. */
    public abstract @Nullable String getContentType();

    /** Whether its payload is empty because it has no value, as after the removal of a key, so that no converter may read one from it. */
    protected boolean isTombstone() {
        return Tombstones.isOne(getNativeMessage());
    }

    /** Puts all headers available to {@code @Header} into {@code target}; called at most once. */
    protected abstract void collectHeaders(Map<String, Object> target);

    @Override
    public final MessageHeaders getHeaders() {
        MessageHeaders known = headers;
        if (known == null) {
            Map<String, Object> collected = new HashMap<>();
            collectHeaders(collected);
            known = new ReceivedHeaders(collected);
            headers = known;
        }
        return known;
    }

    @Override
    public String toString() {
        return getClass().getSimpleName() + " [subject=" + getSubject() + "]";
    }

    private static final class ReceivedHeaders extends MessageHeaders {
        private static final long serialVersionUID = 1L;

        ReceivedHeaders(Map<String, Object> values) {
            super(null, ID_VALUE_NONE, -1L);
            // Bypasses the constructor, which would drop wire headers named "id" or "timestamp".
            getRawHeaders().putAll(values);
        }
    }
}
