package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.result.ResultType;
import dev.natsbroker.spring.support.converter.ValueClass;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import org.apiguardian.api.API;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.annotation.ReflectiveProcessor;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Registers runtime hints for methods that receive or send messages: the method itself, and its payload and return types, which converters
 * read and write.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ListenerReflectiveProcessor implements ReflectiveProcessor {
    /** By name, since its package depends on this one. */
    private static final String JET_STREAM_LISTENER = "dev.natsbroker.spring.annotation.JetStreamListener";

    private final BindingReflectionHintsRegistrar bindings = new BindingReflectionHintsRegistrar();

    /** Called by Spring's AOT processing. */
    public ListenerReflectiveProcessor() {}

    @Override
    public void registerReflectionHints(ReflectionHints hints, AnnotatedElement element) {
        if (element instanceof Class<?> type) {
            hints.registerType(type);
            MergedAnnotations.from(type).stream(JET_STREAM_LISTENER)
                    .forEach(listener -> bindings.registerReflectionHints(hints, listener.getClass("payloadType")));
        } else if (element instanceof Method method) {
            hints.registerMethod(method, ExecutableMode.INVOKE);
            registerKotlin(hints, method);
            for (Parameter parameter : method.getParameters()) {
                if (isPayload(parameter)) {
                    register(hints, MethodParameter.forParameter(parameter));
                }
            }
            registerResult(hints, method);
        }
    }

    private void registerResult(ReflectionHints hints, Method method) {
        boolean suspends = SuspendFunctions.isOne(method);
        ResolvableType declared =
                suspends ? SuspendFunctions.resultType(method) : ResolvableType.forMethodReturnType(method);
        if (!suspends) {
            register(hints, MethodParameter.forExecutable(method, -1));
        }
        if (suspends || KotlinDetector.isKotlinType(method.getDeclaringClass())) {
            ResolvableType payload = new ResultType(method, declared).payload();
            bindings.registerReflectionHints(hints, payload.toClass());
            bindings.registerReflectionHints(hints, payload.resolveGenerics(Object.class));
        }
        ResultType.registerHints(hints);
    }

    private void registerKotlin(ReflectionHints hints, Method method) {
        KotlinFunction function = KotlinFunctions.find(method);
        if (function == null) {
            return;
        }
        ReflectionUtils.doWithMethods(
                method.getDeclaringClass(),
                withDefaults -> hints.registerMethod(withDefaults, ExecutableMode.INVOKE),
                other -> other.getName().equals(method.getName() + "$default"));
        for (ValueClass valueClass : function.valueClasses()) {
            valueClass.registerHints(hints);
            bindings.registerReflectionHints(hints, valueClass.type());
        }
    }

    private static boolean isPayload(Parameter parameter) {
        return !parameter.isAnnotationPresent(Header.class)
                && !parameter.isAnnotationPresent(Headers.class)
                && !parameter.isAnnotationPresent(DestinationVariable.class)
                && !parameter.getType().getName().startsWith("io.nats.client.")
                && !parameter.getType().getName().startsWith("kotlin.coroutines.");
    }

    private void register(ReflectionHints hints, MethodParameter parameter) {
        MethodParameter inner =
                Message.class.isAssignableFrom(parameter.getParameterType()) ? parameter.nested() : parameter;
        Type type = inner.getNestedGenericParameterType();
        Class<?> raw = inner.getNestedParameterType();
        // The payload type may be a type argument of a list, a future or a Mono; these are traversed.
        if (raw != void.class && !ClassUtils.isSimpleValueType(raw)) {
            bindings.registerReflectionHints(hints, type);
            registerDefaultInstances(hints, ResolvableType.forType(type));
        }
    }

    /** A Protobuf message is parsed with the default instance of its class. */
    private static void registerDefaultInstances(ReflectionHints hints, ResolvableType type) {
        Method getter = ClassUtils.getStaticMethod(type.toClass(), "getDefaultInstance");
        if (getter != null) {
            hints.registerMethod(getter, ExecutableMode.INVOKE);
        }
        if (type.getType() instanceof ParameterizedType) {
            for (ResolvableType argument : type.getGenerics()) {
                registerDefaultInstances(hints, argument);
            }
        }
    }
}
