package dev.natsbroker.spring.exchange;

import dev.natsbroker.spring.listener.method.KotlinFunction;
import dev.natsbroker.spring.listener.method.KotlinFunctions;
import dev.natsbroker.spring.listener.method.ReactiveTypes;
import dev.natsbroker.spring.listener.method.SuspendFunctions;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import java.lang.reflect.Method;
import java.util.Objects;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import kotlinx.coroutines.reactor.MonoKt;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;
import reactor.core.publisher.Mono;

/** Lets the caller of a suspend function wait for a {@code Mono}. Loaded only for such functions. Immutable. */
final class SuspendedCall {
    private final boolean publishes;
    private final boolean nullable;
    private final boolean returnsValueClass;
    private final Method method;

    SuspendedCall(Method method) {
        KotlinFunction function = Objects.requireNonNull(KotlinFunctions.find(method));
        ResolvableType result = SuspendFunctions.resultType(method);
        Assert.isTrue(
                result.toClass() != kotlin.Result.class && !ReactiveTypes.isOne(result.toClass()),
                () -> "Suspend function " + method + " cannot return a "
                        + result.toClass().getSimpleName()
                        + "; return the reply itself, or a Flow or Mono from a function without suspend");
        this.method = method;
        this.publishes = !SuspendFunctions.isValue(result);
        this.nullable = function.hasNullableResult();
        this.returnsValueClass = function.unboxedResult() != null;
    }

    /** Returns what the compiled function must return; the last of the arguments is its continuation. */
    @SuppressWarnings("unchecked")
    @Nullable
    Object await(@Nullable Object mono, @Nullable Object[] arguments) {
        Continuation<Object> caller = (Continuation<Object>) Objects.requireNonNull(arguments[arguments.length - 1]);
        Object result = MonoKt.awaitSingleOrNull(completed((Mono<Object>) Objects.requireNonNull(mono)), caller);
        if (!returnsValueClass || result == null || result.equals(IntrinsicsKt.getCOROUTINE_SUSPENDED())) {
            return result;
        }
        // A caller expects some value classes unboxed if they are returned at once, but all of them boxed when it is
        // resumed.
        IntrinsicsKt.intercepted(caller).resumeWith(result);
        return IntrinsicsKt.getCOROUTINE_SUSPENDED();
    }

    private Mono<Object> completed(Mono<Object> reply) {
        if (publishes) {
            return reply.defaultIfEmpty(kotlin.Unit.INSTANCE);
        }
        return nullable
                ? reply
                : reply.switchIfEmpty(Mono.error(() -> new PayloadConversionException(
                        "The reply to " + method + " has no value; declare a nullable result to get null", null)));
    }
}
