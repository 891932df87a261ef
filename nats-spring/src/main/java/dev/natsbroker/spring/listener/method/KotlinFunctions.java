package dev.natsbroker.spring.listener.method;

import java.lang.reflect.Method;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;

/**
 * Finds the {@link KotlinFunction} of a method. Unlike that class, this one loads without Kotlin.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class KotlinFunctions {
    private KotlinFunctions() {}

    /** Returns null for a method of another language, and without kotlin-reflect. */
    public static @Nullable KotlinFunction find(Method method) {
        return KotlinDetector.isKotlinReflectPresent() && KotlinDetector.isKotlinType(method.getDeclaringClass())
                ? KotlinFunction.of(method)
                : null;
    }
}
