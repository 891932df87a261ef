package dev.natsbroker.spring.exchange;

import dev.natsbroker.spring.core.MessageSpec;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.listener.method.GenericTypes;
import dev.natsbroker.spring.listener.method.KotlinFunction;
import dev.natsbroker.spring.listener.method.KotlinFunctions;
import dev.natsbroker.spring.listener.method.ReactiveTypes;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.listener.method.SuspendFunctions;
import dev.natsbroker.spring.reactive.ReactorObservations;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.converter.OptionalReplies;
import dev.natsbroker.spring.support.converter.ValueClass;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodParameter;
import org.springframework.core.Nullness;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/** Implements one method of an exchange interface, from metadata resolved up front. Thread-safe. */
final class ExchangeMethod {
    private static final boolean REACTOR =
            ClassUtils.isPresent("reactor.core.publisher.Mono", ExchangeMethod.class.getClassLoader());

    private final NatsOperations operations;
    private final SubjectPattern subject;
    private final @Nullable Duration timeout;
    private final List<ExchangeArgument> arguments;
    private final Shape shape;
    private final ParameterizedTypeReference<?> replyType;
    private final @Nullable SuspendedCall suspended;

    /** Whether a reply without a value is null; it is then requested in an {@code Optional}. */
    private final boolean nullable;

    /** For a result such as a {@code Flux}, which gets the elements of a reply that is a list. */
    private final @Nullable ReactiveAdapter elements;

    /** The Kotlin value class of the result, if the method returns only the value in it. */
    private final @Nullable ValueClass unboxed;

    ExchangeMethod(
            Class<?> type,
            Method method,
            SubjectPattern subject,
            @Nullable Duration timeout,
            NatsOperations operations) {
        this.operations = operations;
        this.subject = subject;
        this.timeout = timeout;
        this.arguments = argumentsOf(type, method);
        this.suspended = suspendedCallOf(method);
        this.elements = multiValueAdapterOf(method.getReturnType());
        this.unboxed = suspended == null ? unboxedResultOf(method) : null;
        ResolvableType returned = ResolvableType.forMethodReturnType(method, type);
        Type reply = unboxed == null ? replyOf(type, method, returned) : unboxed.type();
        this.shape = shapeOf(
                suspended == null ? returned.toClass() : Reactor.monoType(),
                ResolvableType.forType(reply).toClass());
        this.nullable = suspended != null
                || elements != null
                || (shape == Shape.VALUE && Nullness.forMethodReturnType(method) == Nullness.NULLABLE);
        this.replyType = ParameterizedTypeReference.forType(nullable ? OptionalReplies.orEmpty(reply) : reply);
        requireMatch(method);
    }

    private static @Nullable SuspendedCall suspendedCallOf(Method method) {
        if (!SuspendFunctions.isOne(method)) {
            return null;
        }
        SuspendFunctions.requireCoroutines(method);
        return new SuspendedCall(method);
    }

    private static @Nullable ReactiveAdapter multiValueAdapterOf(Class<?> returned) {
        ReactiveAdapter adapter = isLater(returned) ? null : ReactiveTypes.adapterOf(returned);
        return adapter != null && adapter.isMultiValue() ? adapter : null;
    }

    private static @Nullable ValueClass unboxedResultOf(Method method) {
        KotlinFunction function = KotlinFunctions.find(method);
        return function == null ? null : function.unboxedResult();
    }

    private static Type replyOf(Class<?> type, Method method, ResolvableType returned) {
        if (SuspendFunctions.isOne(method)) {
            ResolvableType result = ResolvableType.forMethodParameter(method, method.getParameterCount() - 1, type)
                    .getGeneric(0);
            return SuspendFunctions.isValue(result) ? GenericTypes.resolve(result) : Void.class;
        }
        if (multiValueAdapterOf(returned.toClass()) != null) {
            return ResolvableType.forClassWithGenerics(
                            List.class, ResolvableType.forType(GenericTypes.resolve(returned.getGeneric(0))))
                    .getType();
        }
        ResolvableType reply = isLater(returned.toClass()) ? returned.getGeneric(0) : returned;
        Assert.isTrue(
                !ReactiveTypes.isAsynchronous(reply.toClass()),
                () -> "Method " + method + " cannot read a reply as " + reply
                        + "; return the value, a CompletableFuture or a Mono");
        return GenericTypeResolver.resolveType(reply.getType(), type);
    }

    private static List<ExchangeArgument> argumentsOf(Class<?> type, Method method) {
        List<ExchangeArgument> arguments = new ArrayList<>();
        int count = method.getParameterCount() - (SuspendFunctions.isOne(method) ? 1 : 0);
        for (int i = 0; i < count; i++) {
            MethodParameter parameter = new MethodParameter(method, i).withContainingClass(type);
            parameter.initParameterNameDiscovery(new DefaultParameterNameDiscoverer());
            Assert.isTrue(
                    !ReactiveTypes.isAsynchronous(parameter.getParameterType()),
                    () -> "Argument " + parameter.getParameterIndex() + " of " + method
                            + " would not be subscribed to; pass its value, or a List of its values");
            arguments.add(ExchangeArgument.of(parameter));
        }
        return arguments;
    }

    private void requireMatch(Method method) {
        List<String> given = arguments.stream()
                .map(ExchangeArgument::variable)
                .flatMap(Optional::stream)
                .toList();
        boolean same = given.size() == subject.variableNames().size()
                && subject.variableNames().containsAll(given);
        if (!same) {
            throw new IllegalArgumentException("Method " + method + " has @DestinationVariable arguments " + given
                    + ", but subject '" + subject + "' has placeholders " + subject.variableNames());
        }
        if (subject.subject().matches(".*[*>].*") && !subject.hasVariables()) {
            throw new IllegalArgumentException(
                    "Method " + method + " cannot send to subject '" + subject + "': it has wildcards");
        }
        if (arguments.stream().filter(ExchangeArgument::isPayload).count() > 1) {
            throw new IllegalArgumentException("Method " + method
                    + " has several arguments for the payload; annotate the others, e.g. with @Header");
        }
    }

    private static boolean isLater(Class<?> type) {
        return CompletionStage.class.isAssignableFrom(type) || (REACTOR && Reactor.isMono(type));
    }

    private static Shape shapeOf(Class<?> returned, Class<?> reply) {
        boolean publishes = reply == void.class || reply == Void.class;
        if (CompletionStage.class.isAssignableFrom(returned)) {
            if (returned != CompletableFuture.class && returned != CompletionStage.class) {
                throw new IllegalArgumentException("An exchange method cannot return " + returned.getName());
            }
            return publishes ? Shape.PUBLISH_FUTURE : Shape.FUTURE;
        }
        if (REACTOR && Reactor.isMono(returned)) {
            return publishes ? Shape.PUBLISH_MONO : Shape.MONO;
        }
        return publishes ? Shape.PUBLISH : Shape.VALUE;
    }

    /** Sends the message; {@code values} are the arguments of the call. */
    @Nullable
    Object invoke(@Nullable Object... values) {
        if (elements != null) {
            return Reactor.elements(elements, operations, () -> requestAsync(values));
        }
        Object result = send(values);
        if (suspended != null) {
            return suspended.await(result, values);
        }
        return unboxed == null ? result : unboxed.unbox(result);
    }

    private @Nullable Object send(@Nullable Object... values) {
        switch (shape) {
            case PUBLISH:
                spec(values).publish();
                return null;
            case PUBLISH_FUTURE:
                return CompletableFuture.completedFuture(null)
                        .thenAccept(ignored -> spec(values).publish());
            case PUBLISH_MONO:
                return Reactor.run(operations, () -> spec(values).publish());
            case FUTURE:
                return requestAsync(values);
            case MONO:
                return Reactor.mono(operations, () -> requestAsync(values));
            default:
                return valueOf(spec(values).request(replyType));
        }
    }

    private CompletableFuture<?> requestAsync(@Nullable Object... values) {
        CompletableFuture<?> reply = spec(values).requestAsync(replyType);
        return nullable ? reply.<@Nullable Object>thenApply(this::valueOf) : reply;
    }

    private @Nullable Object valueOf(@Nullable Object reply) {
        return nullable && reply instanceof Optional<?> optional ? optional.orElse(null) : reply;
    }

    private MessageSpec spec(@Nullable Object... values) {
        Map<String, Object> variables = new HashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            arguments.get(i).collectVariable(values[i], variables);
        }
        MessageSpec spec = target(variables);
        if (timeout != null) {
            spec.timeout(timeout);
        }
        for (int i = 0; i < arguments.size(); i++) {
            arguments.get(i).apply(values[i], spec);
        }
        return spec;
    }

    private MessageSpec target(Map<String, Object> variables) {
        String expanded = subject.expand(variables);
        if (subject.subject().endsWith(">")) {
            return operations.to(expanded);
        }
        // Passes the pattern, so that observations have one name for all its subjects; the template takes values by
        // position.
        Object[] values = subject.variableNames().stream().map(variables::get).toArray();
        return operations.to(subject.pattern(), values);
    }

    private enum Shape {
        PUBLISH,
        PUBLISH_FUTURE,
        PUBLISH_MONO,
        VALUE,
        FUTURE,
        MONO
    }

    /** Separate class, so that the outer class loads without Reactor. */
    private static final class Reactor {
        static boolean isMono(Class<?> type) {
            return type == Mono.class;
        }

        static Class<?> monoType() {
            return Mono.class;
        }

        static Object elements(ReactiveAdapter adapter, NatsOperations nats, Supplier<CompletableFuture<?>> request) {
            return adapter.fromPublisher(mono(nats, request).flatMapIterable(reply -> (List<?>) reply));
        }

        static Object run(NatsOperations nats, Runnable send) {
            if (!nats.hasSendInterceptors()) {
                return ReactorObservations.run(send);
            }
            Supplier<CompletableFuture<?>> sent = () -> {
                send.run();
                return CompletableFuture.completedFuture(true);
            };
            return mono(nats, sent).then();
        }

        static Mono<?> mono(NatsOperations nats, Supplier<CompletableFuture<?>> request) {
            return nats.hasSendInterceptors()
                    ? Mono.deferContextual(context -> ReactorObservations.<Object>future(
                            () -> SendInterceptors.withScopedValues(context.stream(), request)))
                    : ReactorObservations.future(request);
        }
    }
}
