package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.listener.method.ListenerMessage;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import dev.natsbroker.spring.result.ResultType;
import org.jspecify.annotations.Nullable;

/** Invokes the method of a core listener. */
record MethodHandler(ListenerMethod method, boolean hasResult, boolean returnsSeveralMessages)
        implements ListenerHandler {

    static MethodHandler of(ListenerMethod method) {
        ResultType result = method.result();
        result.requireEffective(true);
        return new MethodHandler(method, method.hasResult(), result.isSeveralMessages());
    }

    @Override
    public @Nullable Object handle(ListenerMessage message) throws Exception {
        return method.invoke(message);
    }

    @Override
    public boolean repliesToCallers() {
        return hasResult;
    }

    @Override
    public boolean repliesToNull() {
        return hasResult;
    }
}
