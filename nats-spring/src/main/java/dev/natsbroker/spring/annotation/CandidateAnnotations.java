package dev.natsbroker.spring.annotation;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Cheaply rules out bean classes that cannot have listeners, without introspecting annotations. Most classes, including their methods and
 * supertypes, have no annotations or only Spring's, such as {@code @Service} and {@code @Bean}, which are never meta-annotated with ours.
 */
final class CandidateAnnotations {
    private CandidateAnnotations() {}

    /** Whether the type has any annotation. */
    static boolean isAnnotated(Class<?> type) {
        return has(type, false);
    }

    /** Whether the type has one of our annotations, or one that may be meta-annotated with ours. */
    static boolean mayBeOurs(Class<?> type) {
        return has(type, true);
    }

    private static boolean has(@Nullable Class<?> type, boolean maybeOurs) {
        if (type == null || type.getName().startsWith("java.")) {
            return false;
        }
        if (contains(type.getDeclaredAnnotations(), maybeOurs)) {
            return true;
        }
        for (Method method : ReflectionUtils.getDeclaredMethods(type)) {
            if (contains(method.getDeclaredAnnotations(), maybeOurs)) {
                return true;
            }
        }
        for (Class<?> inherited : type.getInterfaces()) {
            if (has(inherited, maybeOurs)) {
                return true;
            }
        }
        return has(type.getSuperclass(), maybeOurs);
    }

    private static boolean contains(Annotation[] annotations, boolean maybeOurs) {
        for (Annotation annotation : annotations) {
            String name = annotation.annotationType().getName();
            if (!maybeOurs || !(name.startsWith("org.springframework.") || name.startsWith("java."))) {
                return true;
            }
        }
        return false;
    }
}
