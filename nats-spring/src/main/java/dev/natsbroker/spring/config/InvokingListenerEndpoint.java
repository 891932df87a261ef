package dev.natsbroker.spring.config;

import dev.natsbroker.spring.listener.ListenerHandler;
import dev.natsbroker.spring.listener.NatsListenerErrorHandler;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** Base class for endpoints whose handler is invoked once per message, without retries. */
abstract class InvokingListenerEndpoint extends AbstractNatsListenerEndpoint {
    private @Nullable ListenerHandler handler;
    private @Nullable NatsListenerErrorHandler errorHandler;

    InvokingListenerEndpoint(String id) {
        super(id);
    }

    /** Sets the handler to invoke. */
    public final void setHandler(ListenerHandler handler) {
        this.handler = handler;
    }

    /** Sets the bean method to invoke; it supports the same arguments as the annotation for this kind of listener. */
    public final void setMethod(Object bean, Method method) {
        setBeanMethod(bean, method);
    }

    /** Sets the error handler; null to use the container factory's. */
    public final void setErrorHandler(@Nullable NatsListenerErrorHandler errorHandler) {
        this.errorHandler = errorHandler;
    }

    final @Nullable NatsListenerErrorHandler errorHandler(NatsListenerContainerFactory defaults) {
        return errorHandler == null ? defaults.getErrorHandler() : errorHandler;
    }

    final ListenerHandler handler(NatsListenerContainerFactory defaults) {
        return handler == null ? methodHandler(defaults) : handler;
    }

    /** Creates a handler that invokes the bean's method. */
    abstract ListenerHandler methodHandler(NatsListenerContainerFactory defaults);
}
