package dev.natsbroker.spring.client;

import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValueOptions;
import io.nats.client.ObjectStoreOptions;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Directs JetStream requests to the domain or API prefix of a connection. jnats knows a prefix only for each JetStream context, so every
 * context is opened with options from here. Options that name a domain or prefix of their own keep it.
 */
public final class JetStreamApi {
    private JetStreamApi() {}

    /** The options {@code own}, with the prefix of the connection unless they have one. */
    public static JetStreamOptions options(@Nullable JetStreamOptions own, JetStreamOptions ofConnection) {
        if (own == null) {
            return ofConnection;
        }
        return !own.isDefaultPrefix() || ofConnection.isDefaultPrefix()
                ? own
                : JetStreamOptions.builder(own).prefix(ofConnection.getPrefix()).build();
    }

    /** As {@link #options}, for key-value buckets. */
    public static KeyValueOptions keyValueOptions(@Nullable KeyValueOptions own, JetStreamOptions ofConnection) {
        return KeyValueOptions.builder(options(own == null ? null : own.getJetStreamOptions(), ofConnection))
                .build();
    }

    /** As {@link #options}, for object stores. */
    public static ObjectStoreOptions objectStoreOptions(
            @Nullable ObjectStoreOptions own, JetStreamOptions ofConnection) {
        return ObjectStoreOptions.builder(options(own == null ? null : own.getJetStreamOptions(), ofConnection))
                .build();
    }

    /** What a server makes of a subject that names its own domain, before it checks the permission. */
    public static String withoutDomain(String subject) {
        return subject.replaceFirst("^(\\$JS|\\$BROKER)\\.(?!API\\.|FC\\.)[^.]+\\.API\\.", "$1.API.")
                .replace(JetStreamOptions.defaultOptions().getPrefix() + "$KV.", "$KV.");
    }

    /** A view of the connection whose JetStream contexts have the prefix of {@code options}; the connection itself if they have none. */
    public static Connection bind(Connection connection, @Nullable JetStreamOptions options) {
        if (options == null || options.isDefaultPrefix()) {
            return connection;
        }
        return (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, new Bound(connection, options));
    }

    /** The options that a connection was {@linkplain #bind bound} to; the defaults for any other. */
    public static JetStreamOptions optionsOf(Connection connection) {
        return Proxy.isProxyClass(connection.getClass())
                        && Proxy.getInvocationHandler(connection) instanceof Bound bound
                ? bound.options()
                : JetStreamOptions.defaultOptions();
    }

    /** The connection that {@link #bind} was given. */
    public static Connection unbind(Connection connection) {
        return Proxy.isProxyClass(connection.getClass())
                        && Proxy.getInvocationHandler(connection) instanceof Bound bound
                ? bound.connection()
                : connection;
    }

    private record Bound(Connection connection, JetStreamOptions options) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            Object[] given = arguments == null ? new Object[0] : arguments;
            return switch (method.getName()) {
                case "jetStream" -> connection.jetStream(jetStream(given));
                case "jetStreamManagement" -> connection.jetStreamManagement(jetStream(given));
                case "getStreamContext" -> connection.getStreamContext((String) given[0], jetStream(given));
                case "getConsumerContext" ->
                    connection.getConsumerContext((String) given[0], (String) given[1], jetStream(given));
                case "keyValue" -> connection.keyValue((String) given[0], keyValue(given));
                case "keyValueManagement" -> connection.keyValueManagement(keyValue(given));
                case "objectStore" -> connection.objectStore((String) given[0], objectStore(given));
                case "objectStoreManagement" -> connection.objectStoreManagement(objectStore(given));
                case "equals" -> proxy == given[0];
                default -> delegate(method, given);
            };
        }

        private @Nullable Object delegate(Method method, Object[] arguments) throws Throwable {
            try {
                return method.invoke(connection, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        }

        private JetStreamOptions jetStream(Object[] arguments) {
            return JetStreamApi.options(last(arguments, JetStreamOptions.class), options);
        }

        private KeyValueOptions keyValue(Object[] arguments) {
            return keyValueOptions(last(arguments, KeyValueOptions.class), options);
        }

        private ObjectStoreOptions objectStore(Object[] arguments) {
            return objectStoreOptions(last(arguments, ObjectStoreOptions.class), options);
        }

        private static <T> @Nullable T last(Object[] arguments, Class<T> type) {
            Object last = arguments.length == 0 ? null : arguments[arguments.length - 1];
            return type.isInstance(last) ? type.cast(last) : null;
        }
    }
}
