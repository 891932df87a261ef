package dev.natsbroker.spring.result;

import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.messaging.Message;

/** How a class holds the value of a result. The types of optional libraries are known by name. */
enum ResultKind {
    VALUE,
    UNIT,
    OPTIONAL,
    KOTLIN_RESULT,
    MESSAGE,
    /** An array or an {@link Iterable}. */
    ELEMENTS,
    /** A stream, an iterator or a sequence. */
    LAZY_ELEMENTS,
    CALLABLE,
    FUTURE,
    STAGE,
    /** A coroutine, which may be a {@code Deferred}. */
    JOB,
    PUBLISHER,
    /** Work that a listener cannot run. */
    UNSUPPORTED;

    private static final Map<String, ResultKind> BY_SUPERTYPE = Map.ofEntries(
            Map.entry(CompletionStage.class.getName(), STAGE),
            Map.entry(Future.class.getName(), FUTURE),
            Map.entry(Callable.class.getName(), CALLABLE),
            Map.entry(Flow.Publisher.class.getName(), PUBLISHER),
            Map.entry(Optional.class.getName(), OPTIONAL),
            Map.entry(OptionalInt.class.getName(), OPTIONAL),
            Map.entry(OptionalLong.class.getName(), OPTIONAL),
            Map.entry(OptionalDouble.class.getName(), OPTIONAL),
            Map.entry(Message.class.getName(), MESSAGE),
            Map.entry(Iterable.class.getName(), ELEMENTS),
            Map.entry(Iterator.class.getName(), LAZY_ELEMENTS),
            Map.entry(BaseStream.class.getName(), LAZY_ELEMENTS),
            Map.entry("kotlin.sequences.Sequence", LAZY_ELEMENTS),
            Map.entry("kotlin.Unit", UNIT),
            Map.entry("kotlin.Result", KOTLIN_RESULT),
            Map.entry("kotlin.Result$Failure", KOTLIN_RESULT),
            Map.entry("kotlinx.coroutines.Job", JOB),
            Map.entry("kotlinx.coroutines.flow.Flow", PUBLISHER),
            Map.entry(Publishers.UNI, PUBLISHER));

    private static final ClassValue<ResultKind> KINDS = new ClassValue<>() {
        @Override
        protected ResultKind computeValue(Class<?> type) {
            return classify(type);
        }
    };

    static ResultKind of(@Nullable Object result) {
        return result == null ? VALUE : ofType(result.getClass());
    }

    static ResultKind ofType(Class<?> type) {
        return KINDS.get(type);
    }

    private static ResultKind classify(Class<?> type) {
        if (type.isArray()) {
            return type.getComponentType().isPrimitive() ? VALUE : ELEMENTS;
        }
        ResultKind known = bySupertype(type);
        // The registry loads hundreds of Reactor classes on first use.
        if (known != VALUE
                || type.isRecord()
                || type.isEnum()
                || type.getPackageName().startsWith("java.")) {
            return known;
        }
        if (ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null) {
            return PUBLISHER;
        }
        return type.isSynthetic() && Stream.of(type.getInterfaces()).anyMatch(ResultKind::isFunction)
                ? UNSUPPORTED
                : VALUE;
    }

    /** The last constant that fits, so a {@code CompletableFuture} is a stage. */
    private static ResultKind bySupertype(Class<?> type) {
        return Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .map(ResultKind::bySupertype)
                .reduce(BY_SUPERTYPE.getOrDefault(type.getName(), VALUE), (a, b) -> a.compareTo(b) < 0 ? b : a);
    }

    static boolean isFunction(Class<?> type) {
        return type == Runnable.class
                || type.getPackageName().equals("java.util.function")
                || type.getPackageName().equals("kotlin.jvm.functions");
    }

    /** Whether it stands for work that may fail, or have failed. */
    boolean isWork() {
        return switch (this) {
            case KOTLIN_RESULT, CALLABLE, FUTURE, STAGE, JOB, PUBLISHER, UNSUPPORTED -> true;
            case VALUE, UNIT, OPTIONAL, MESSAGE, ELEMENTS, LAZY_ELEMENTS -> false;
        };
    }
}
