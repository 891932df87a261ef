package dev.natsbroker.spring.client;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * The fields of a connection that requests need if their replies do not pass jnats.
 *
 * @param inbox the subject of jnats's subscription for replies, which ends with {@code *}
 * @param dispatcher has that subscription, from jnats's first request on
 * @param needsPing false makes jnats skip a PING, as it does after a message. On a slow line the PONGs would wait behind the messages, and jnats would
 *     give up a connection that is busy.
 */
record RequestState(String inbox, AtomicReference<?> dispatcher, AtomicBoolean needsPing) {

    /** Null if this connection has no such fields. */
    static @Nullable RequestState of(Connection connection) {
        return read(connection, "mainInbox") instanceof String inbox
                        && read(connection, "inboxDispatcher") instanceof AtomicReference<?> dispatcher
                        && read(connection, "needPing") instanceof AtomicBoolean needsPing
                ? new RequestState(inbox, dispatcher, needsPing)
                : null;
    }

    private static @Nullable Object read(Connection connection, String name) {
        Field field = ReflectionUtils.findField(connection.getClass(), name);
        return field != null && field.trySetAccessible() ? ReflectionUtils.getField(field, connection) : null;
    }

    /** False before jnats's first request, and if the connection is closed or draining. A draining one still publishes, but gets no reply. */
    boolean isSubscribed() {
        if (!(dispatcher.get() instanceof Dispatcher present)) {
            return false;
        }
        try {
            present.subscribe(inbox); // changes nothing, but is the only call that tells of a drain
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }
}
