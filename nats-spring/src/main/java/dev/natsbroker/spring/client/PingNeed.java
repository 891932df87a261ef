package dev.natsbroker.spring.client;

import io.nats.client.Connection;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the flag by which jnats skips a PING after it has received a message. On a slow line the PONGs would wait behind the messages, and jnats would
 * give up a connection that is busy.
 */
final class PingNeed {
    private PingNeed() {}

    /** Null if this connection has no such flag. */
    static @Nullable AtomicBoolean of(Connection connection) {
        Field field = ReflectionUtils.findField(connection.getClass(), "needPing", AtomicBoolean.class);
        return field != null && field.trySetAccessible()
                ? (AtomicBoolean) ReflectionUtils.getField(field, connection)
                : null;
    }
}
