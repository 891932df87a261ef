package dev.natsbroker.spring.result;

import java.lang.reflect.Method;
import java.util.Iterator;
import java.util.concurrent.CompletionStage;
import kotlin.Result;
import kotlin.ResultKt;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import kotlin.reflect.KFunction;
import kotlin.reflect.KType;
import kotlin.reflect.jvm.ReflectJvmMapping;
import kotlin.sequences.Sequence;
import kotlinx.coroutines.Deferred;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.future.FutureKt;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Kotlin's wrappers. Each class here needs another library, and is loaded only when that is known to be there. */
final class KotlinResults {
    /** Not a name that Java can call. */
    static final String UNBOX = "unbox-impl";

    private KotlinResults() {}

    /** A function returns its {@code Result} unboxed: as the value itself, or as a {@code Result.Failure}. */
    static @Nullable Object getOrThrow(Object result) {
        Object content = unboxed(result);
        if (content != null) {
            ResultKt.throwOnFailure(content);
        }
        return content;
    }

    static @Nullable Throwable failureIn(Object result) {
        return unboxed(result) instanceof Result.Failure failure ? failure.exception : null;
    }

    private static @Nullable Object unboxed(Object result) {
        return result instanceof Result
                ? ReflectionUtils.invokeMethod(ClassUtils.getMethod(Result.class, UNBOX), result)
                : result;
    }

    static Iterator<?> iteratorOf(Object sequence) {
        return ((Sequence<?>) sequence).iterator();
    }

    static final class Coroutines {
        private Coroutines() {}

        static CompletionStage<?> start(Object coroutine) {
            Job job = (Job) coroutine;
            job.start();
            return job instanceof Deferred<?> deferred
                    ? FutureKt.asCompletableFuture(deferred)
                    : FutureKt.asCompletableFuture(job);
        }
    }

    static final class Reflection {
        private Reflection() {}

        /** The return type in the source, which the signature of the compiled method lacks for a {@code Result}. */
        static ResolvableType returnTypeOf(Method method) {
            KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
            return typeOf(function == null ? null : function.getReturnType());
        }

        private static ResolvableType typeOf(@Nullable KType type) {
            if (type == null || !(type.getClassifier() instanceof KClass<?> named)) {
                return ResolvableType.forClass(Object.class);
            }
            Class<?> raw = JvmClassMappingKt.getJavaObjectType(named);
            ResolvableType[] arguments = type.getArguments().stream()
                    .limit(raw.getTypeParameters().length)
                    .map(argument -> typeOf(argument.getType()))
                    .toArray(ResolvableType[]::new);
            return arguments.length == 0 || arguments.length < raw.getTypeParameters().length
                    ? ResolvableType.forClass(raw)
                    : ResolvableType.forClassWithGenerics(raw, arguments);
        }
    }
}
