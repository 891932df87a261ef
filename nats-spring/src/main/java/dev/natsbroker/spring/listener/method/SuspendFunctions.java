package dev.natsbroker.spring.listener.method;

import java.lang.reflect.Method;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.core.CoroutinesUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * Supports Kotlin suspend functions through Spring's coroutine support. They compile to methods that return {@code Object} and have a last
 * parameter of type {@code Continuation<? super T>}, where T is the declared return type.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SuspendFunctions {
    private static final boolean COROUTINES =
            ClassUtils.isPresent("kotlinx.coroutines.reactor.MonoKt", SuspendFunctions.class.getClassLoader())
                    && KotlinDetector.isKotlinReflectPresent();

    private SuspendFunctions() {}

    /** Whether the method is a suspend function. */
    public static boolean isOne(Method method) {
        return KotlinDetector.isSuspendingFunction(method);
    }

    /** The return type declared in the Kotlin source. */
    public static ResolvableType resultType(Method method) {
        return ResolvableType.forMethodParameter(method, method.getParameterCount() - 1)
                .getGeneric(0);
    }

    /** Whether the type is an actual value, rather than {@code Unit} or {@code Nothing}. */
    public static boolean isValue(ResolvableType type) {
        Class<?> result = type.resolve(Object.class);
        return result != Void.class && !result.getName().equals("kotlin.Unit");
    }

    /** A {@code Mono} that calls the function; empty if that returns {@code Unit}. */
    static Object invoke(Method method, Object bean, @Nullable Object... arguments) {
        return CoroutinesUtils.invokeSuspendingFunction(method, bean, arguments);
    }

    /** Fails at startup, rather than on the first message, if a required library is missing. */
    public static void requireCoroutines(Method method) {
        Assert.state(
                COROUTINES,
                () -> "Suspend function " + method + " needs org.jetbrains.kotlinx:kotlinx-coroutines-reactor"
                        + " and org.jetbrains.kotlin:kotlin-reflect on the class path");
    }
}
