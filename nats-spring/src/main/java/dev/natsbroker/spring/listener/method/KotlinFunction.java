package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.support.converter.ValueClass;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import kotlin.reflect.KFunction;
import kotlin.reflect.KParameter;
import kotlin.reflect.KType;
import kotlin.reflect.jvm.KCallablesJvm;
import kotlin.reflect.jvm.ReflectJvmMapping;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * What Kotlin's source says of a method and the JVM's signature does not: value classes, default arguments and nullable types. Immutable.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class KotlinFunction {
    private final Method method;
    private final KFunction<?> function;

    /** In the positions of the method's parameters. */
    private final List<KParameter> parameters;

    private final List<@Nullable ValueClass> unboxed = new ArrayList<>();
    private final BitSet defaults = new BitSet();

    private KotlinFunction(Method method, KFunction<?> function) {
        this.method = method;
        this.function = function;
        this.parameters = function.getParameters().stream()
                .filter(parameter -> parameter.getKind() != KParameter.Kind.INSTANCE)
                .toList();
        for (int i = 0; i < parameters.size(); i++) {
            unboxed.add(unboxed(parameters.get(i).getType(), method.getParameterTypes()[i]));
            defaults.set(i, parameters.get(i).isOptional());
        }
        if (!defaults.isEmpty()) {
            KCallablesJvm.setAccessible(function, true);
        }
    }

    static @Nullable KotlinFunction of(Method method) {
        KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
        return function == null ? null : new KotlinFunction(method, function);
    }

    private static @Nullable ValueClass unboxed(KType declared, Class<?> compiled) {
        Class<?> type =
                declared.getClassifier() instanceof KClass<?> known ? JvmClassMappingKt.getJavaClass(known) : compiled;
        return type == compiled ? null : ValueClass.of(type);
    }

    /** The value class that the function returns, if the method's signature does not have it. */
    public @Nullable ValueClass unboxedResult() {
        return unboxed(function.getReturnType(), method.getReturnType());
    }

    /** Whether the result may be null. */
    public boolean hasNullableResult() {
        return function.getReturnType().isMarkedNullable();
    }

    /** The parameter with its value class, or with a type that has room for the null that stands for its default. */
    MethodParameter declared(MethodParameter parameter) {
        ValueClass valueClass = unboxed.get(parameter.getParameterIndex());
        if (valueClass != null) {
            return new DeclaredParameter(parameter, valueClass.type(), parameter.isOptional());
        }
        Class<?> type = parameter.getParameterType();
        return type.isPrimitive() && defaults.get(parameter.getParameterIndex())
                ? new DeclaredParameter(parameter, ClassUtils.resolvePrimitiveIfNecessary(type), true)
                : parameter;
    }

    /** Whether the type argument that is {@code depth} levels inside a parameter's type is nullable. */
    boolean hasNullableElements(int position, int depth) {
        KType type = parameters.get(position).getType();
        for (int i = 0; i < depth && type != null; i++) {
            type = type.getArguments().isEmpty()
                    ? null
                    : type.getArguments().get(0).getType();
        }
        return type != null && type.isMarkedNullable();
    }

    boolean hasDefault(int position) {
        return defaults.get(position);
    }

    boolean needsDefaults(@Nullable Object[] arguments) {
        for (int i = defaults.nextSetBit(0); i >= 0; i = defaults.nextSetBit(i + 1)) {
            if (arguments[i] == null) {
                return true;
            }
        }
        return false;
    }

    /** Replaces instances of value classes by what the method takes for them. */
    void unbox(@Nullable Object[] arguments) {
        for (int i = 0; i < unboxed.size(); i++) {
            ValueClass valueClass = unboxed.get(i);
            if (valueClass != null) {
                arguments[i] = valueClass.unbox(arguments[i]);
            }
        }
    }

    /** Calls the function with the defaults of the arguments that are null. It returns and throws what the method does. */
    @Nullable
    Object callWithDefaults(Object bean, @Nullable Object[] arguments) throws Exception {
        try {
            Object result = function.callBy(byParameter(bean, arguments));
            ValueClass valueClass = unboxedResult();
            if (valueClass != null) {
                return valueClass.unbox(result);
            }
            return method.getReturnType() == void.class ? null : result;
        } catch (Exception e) {
            if (e instanceof InvocationTargetException thrown) {
                ReflectionUtils.rethrowException(thrown.getTargetException());
            }
            throw e;
        }
    }

    private Map<KParameter, @Nullable Object> byParameter(Object bean, @Nullable Object[] arguments) {
        Map<KParameter, @Nullable Object> given = new HashMap<>();
        if (function.getParameters().size() > parameters.size()) {
            given.put(function.getParameters().get(0), bean);
        }
        for (int i = 0; i < parameters.size(); i++) {
            if (arguments[i] != null || !defaults.get(i)) {
                given.put(parameters.get(i), arguments[i]);
            }
        }
        return given;
    }

    /** The value classes that the method's signature does not show. */
    List<ValueClass> valueClasses() {
        List<ValueClass> all = new ArrayList<>();
        for (ValueClass valueClass : unboxed) {
            if (valueClass != null) {
                all.add(valueClass);
            }
        }
        Optional.ofNullable(unboxedResult()).ifPresent(all::add);
        return all;
    }
}
