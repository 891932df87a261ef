package dev.natsbroker.spring.support.converter;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ReflectionUtils;

/**
 * A Kotlin value class, reached through the methods that the compiler generates, so that no library of Kotlin is needed. Immutable.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ValueClass {
    private static final ClassValue<Optional<ValueClass>> KNOWN = new ClassValue<>() {
        @Override
        protected Optional<ValueClass> computeValue(Class<?> type) {
            return KotlinDetector.isInlineClass(type)
                    ? Optional.ofNullable(ReflectionUtils.findMethod(type, "unbox-impl"))
                            .map(ValueClass::new)
                    : Optional.empty();
        }
    };

    private final Class<?> type;
    private final Method unbox;
    private final Method constructor;
    private final Method box;

    private ValueClass(Method unbox) {
        this.type = unbox.getDeclaringClass();
        this.unbox = accessible(unbox);
        this.constructor = accessible(ReflectionUtils.findMethod(type, "constructor-impl", unbox.getReturnType()));
        this.box = accessible(ReflectionUtils.findMethod(type, "box-impl", unbox.getReturnType()));
    }

    private static Method accessible(@Nullable Method generated) {
        Method method = Objects.requireNonNull(generated);
        ReflectionUtils.makeAccessible(method);
        return method;
    }

    /** Returns null if the type is no value class. */
    public static @Nullable ValueClass of(Type type) {
        return KotlinDetector.isKotlinPresent() && type instanceof Class<?> raw
                ? KNOWN.get(raw).orElse(null)
                : null;
    }

    /** The text of any object in a subject, key or header. A value class stands for its value, unless it has a {@code toString} of its own. */
    public static String textOf(@Nullable Object value) {
        String text = String.valueOf(value);
        ValueClass valueClass = value == null ? null : of(value.getClass());
        return valueClass != null && text.startsWith(valueClass.type.getSimpleName() + "(")
                ? textOf(valueClass.unbox(value))
                : text;
    }

    /** Whether this is an instance around null, which is what Kotlin's reflection makes of the null that a suspend function returns. */
    public static boolean holdsNull(Object value) {
        ValueClass valueClass = of(value.getClass());
        return valueClass != null && valueClass.unbox(value) == null;
    }

    /** The class itself. */
    public Class<?> type() {
        return type;
    }

    /** The type of its one property. */
    public Type underlyingType() {
        return constructor.getGenericParameterTypes()[0];
    }

    /** Creates an instance, and throws what its {@code init} block throws. */
    public Object box(@Nullable Object value) {
        Object checked = ReflectionUtils.invokeMethod(constructor, null, value);
        return Objects.requireNonNull(ReflectionUtils.invokeMethod(box, null, checked));
    }

    /** The value in an instance; anything else is returned as it is. */
    public @Nullable Object unbox(@Nullable Object instance) {
        return type.isInstance(instance) ? ReflectionUtils.invokeMethod(unbox, instance) : instance;
    }

    /** Registers what a native image needs to box and unbox. */
    public void registerHints(ReflectionHints hints) {
        List.of(unbox, constructor, box).forEach(method -> hints.registerMethod(method, ExecutableMode.INVOKE));
    }

    Object boxPayload(Object value) {
        try {
            return box(value);
        } catch (RuntimeException e) {
            throw new PayloadConversionException("Payload is not a valid " + type.getName() + ": " + e.getMessage(), e);
        }
    }

    /** An instance is sent as JSON, but Kotlin often passes on the bare text or bytes, and so do senders in other languages. */
    boolean isBareIn(Payload payload) {
        if (unbox.getReturnType() != String.class && unbox.getReturnType() != byte[].class) {
            return false;
        }
        String contentType = payload.contentType();
        byte[] bytes = payload.bytes();
        return contentType == null
                ? bytes.length < 2 || bytes[0] != '"' || bytes[bytes.length - 1] != '"'
                : !contentType.toLowerCase(Locale.ROOT).contains("json");
    }
}
