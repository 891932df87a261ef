package dev.natsbroker.spring.result;

import dev.natsbroker.spring.support.converter.ValueClass;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.GenericMessage;

/** Unwraps a result to any depth, and runs the work in it. It goes by the objects, because a method may be declared to return {@code Object}. */
public final class Results {

    private Results() {}

    /**
     * Returns the value, null for none, or a {@link CompletionStage} of either. Cancelling that cancels the work. Blocks for a plain future, and
     * runs what is lazy.
     *
     * @throws Exception the failure of the result, unless the stage has it
     */
    public static @Nullable Object resolve(@Nullable Object result) throws Exception {
        if (result == null || result instanceof PendingResult) {
            return result;
        }
        return switch (ResultKind.of(result)) {
            case VALUE -> ValueClass.holdsNull(result) ? null : result;
            case UNIT -> null;
            case OPTIONAL -> resolve(contentOf(result));
            case KOTLIN_RESULT -> resolve(KotlinResults.getOrThrow(result));
            case MESSAGE -> resolvePayload((Message<?>) result);
            case ELEMENTS -> resolveElements(result);
            case LAZY_ELEMENTS -> resolveElements(drain(result));
            case CALLABLE -> resolve(((Callable<?>) result).call());
            case FUTURE -> resolve(await((Future<?>) result));
            case STAGE -> PendingResult.of((CompletionStage<?>) result);
            case JOB -> PendingResult.of(KotlinResults.Coroutines.start(result));
            case PUBLISHER -> PendingResult.of(Publishers.subscribe(result));
            case UNSUPPORTED ->
                throw new IllegalStateException("A listener has returned the function "
                        + result.getClass().getName()
                        + ", which is not called; call it in the method, or return a Callable");
        };
    }

    /** Like {@link #resolve}, but returns a publisher as it is, so that the caller can still decide not to subscribe. */
    public static @Nullable Object resolveUnlessPublisher(@Nullable Object result) throws Exception {
        return ResultKind.of(result) == ResultKind.PUBLISHER ? result : resolve(result);
    }

    /** Whether the result stands for work, which may run on another thread. */
    public static boolean isWork(@Nullable Object result) {
        return ResultKind.of(result instanceof Message<?> message ? message.getPayload() : result)
                .isWork();
    }

    /** The exception in a failed {@code kotlin.Result}; null for anything else. */
    public static @Nullable Throwable failureIn(@Nullable Object result) {
        return result != null && ResultKind.of(result) == ResultKind.KOTLIN_RESULT
                ? KotlinResults.failureIn(result)
                : null;
    }

    /** Waits for a future, and throws its own failure. An interrupt cancels it. */
    public static @Nullable Object await(Future<?> future) throws Exception {
        try {
            return future.get();
        } catch (InterruptedException e) {
            future.cancel(true);
            throw e;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception exception ? exception : e;
        }
    }

    private static @Nullable Object contentOf(Object optional) {
        if (optional instanceof OptionalInt number) {
            return number.isPresent() ? number.getAsInt() : null;
        }
        if (optional instanceof OptionalLong number) {
            return number.isPresent() ? number.getAsLong() : null;
        }
        if (optional instanceof OptionalDouble number) {
            return number.isPresent() ? number.getAsDouble() : null;
        }
        return ((Optional<?>) optional).orElse(null);
    }

    @SuppressWarnings("ReferenceEquality") // a payload without a wrapper is returned itself
    private static @Nullable Object resolvePayload(Message<?> message) throws Exception {
        Object payload = resolve(message.getPayload());
        if (payload instanceof PendingResult pending) {
            return pending.map(value -> withPayload(message, value));
        }
        return payload == message.getPayload() ? message : withPayload(message, payload);
    }

    private static @Nullable Object withPayload(Message<?> message, @Nullable Object payload) {
        return payload == null ? null : new GenericMessage<>(payload, message.getHeaders());
    }

    private static Object resolveElements(Object result) {
        Collection<?> elements = elementsOf(result);
        for (Object element : elements) {
            if (isWork(element)) {
                return PendingResult.ofAll(elements);
            }
        }
        return result;
    }

    /** Empty for anything but arrays and the usual collections: to look into one of JPA would load it, although the result may be discarded. */
    static Collection<?> elementsOf(Object result) {
        if (result instanceof Collection<?> elements) {
            String name = result.getClass().getName();
            if (name.startsWith("java.") || name.startsWith("kotlin") || name.startsWith("com.google.common.")) {
                return elements;
            }
        }
        return result instanceof Object[] array ? Arrays.asList(array) : Collections.emptyList();
    }

    private static List<Object> drain(Object lazy) {
        if (lazy instanceof BaseStream<?, ?> stream) {
            try (stream) {
                return drain(stream.iterator());
            }
        }
        List<Object> elements = new ArrayList<>();
        Iterator<?> source = lazy instanceof Iterator<?> iterator ? iterator : KotlinResults.iteratorOf(lazy);
        source.forEachRemaining(elements::add);
        return elements;
    }
}
