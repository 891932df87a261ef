package dev.natsbroker.spring.core;

import dev.natsbroker.spring.client.JetStreamApi;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Connection} proxy that can be injected before the connection exists. Each call is delegated to the factory's connection, waiting
 * for it if necessary; only querying the status and closing do not wait. JetStream contexts get the factory's domain or API prefix.
 * Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ConnectionProxy implements InvocationHandler {
    private final NatsConnectionFactory factory;

    private ConnectionProxy(NatsConnectionFactory factory) {
        this.factory = factory;
    }

    /** Creates the proxy. Closing it closes the factory's shared connection for all users; the factory may then create a new one. */
    public static Connection of(NatsConnectionFactory factory) {
        return (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, new ConnectionProxy(factory));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.getDeclaringClass() == Object.class) {
            return invokeOfObject(proxy, method.getName(), arguments);
        }
        if (factory.getConnectionIfPresent() == null) {
            if (method.getName().equals("getStatus")) {
                return Status.DISCONNECTED;
            }
            if (method.getName().equals("close")) {
                return null;
            }
        }
        try {
            return method.invoke(JetStreamApi.bind(factory.getConnection(), factory.getJetStreamOptions()), arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private Object invokeOfObject(Object proxy, String method, Object @Nullable [] arguments) {
        if (method.equals("equals")) {
            return arguments != null && proxy == arguments[0];
        }
        if (method.equals("hashCode")) {
            return System.identityHashCode(proxy);
        }
        return "NATS connection '" + factory.getName() + "'";
    }
}
