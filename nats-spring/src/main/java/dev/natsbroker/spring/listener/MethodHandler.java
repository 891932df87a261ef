package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.listener.method.GenericTypes;
import dev.natsbroker.spring.listener.method.ListenerMessage;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import dev.natsbroker.spring.result.ResultType;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/** Invokes the method of a core listener. */
record MethodHandler(ListenerMethod method, boolean hasResult, boolean returnsSeveralMessages, Type resultType)
        implements ListenerHandler {

    static MethodHandler of(ListenerMethod method) {
        ResultType result = method.result();
        result.requireEffective(true);
        return new MethodHandler(
                method, method.hasResult(), result.isSeveralMessages(), GenericTypes.resolve(result.writtenPayload()));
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
