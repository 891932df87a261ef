package dev.natsbroker.spring.result;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** What a listener method is declared to return. */
public final class ResultType {
    private static final Logger log = LoggerFactory.getLogger(ResultType.class);

    /** Handles of work that goes on elsewhere. */
    private static final Set<String> NOT_AWAITED = Set.of(
            "java.lang.Thread",
            "reactor.core.Disposable",
            "io.reactivex.rxjava3.disposables.Disposable",
            "io.smallrye.mutiny.subscription.Cancellable",
            "kotlinx.coroutines.channels.ReceiveChannel",
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.context.request.async.WebAsyncTask");

    private static final String REMEDY =
            ". Finish the work in the method, or return a CompletableFuture, a Mono or a list of them";

    /** A type may be its own element, as {@code Path} is. */
    private static final int DEPTH_MAX = 8;

    private final Method method;

    /** From the outermost wrapper to the value. */
    private final List<ResolvableType> layers;

    /** @param declared for a suspend function, the type that its continuation takes */
    public ResultType(Method method, ResolvableType declared) {
        boolean isErased = declared.toClass() == Object.class
                && KotlinDetector.isKotlinReflectPresent()
                && KotlinDetector.isKotlinType(method.getDeclaringClass());
        ResolvableType outermost = isErased ? KotlinResults.Reflection.returnTypeOf(method) : declared;
        this.method = method;
        this.layers = Stream.iterate(outermost, type -> type.resolve() != null, ResultType::contentOf)
                .limit(DEPTH_MAX)
                .toList();
    }

    private static ResolvableType contentOf(ResolvableType type) {
        return switch (kindOf(type)) {
            case VALUE -> ResolvableType.NONE;
            case ELEMENTS ->
                type.isArray()
                        ? type.getComponentType()
                        : type.as(Iterable.class).getGeneric(0);
            default -> type.getGeneric(0);
        };
    }

    private static ResultKind kindOf(ResolvableType type) {
        return ResultKind.ofType(type.toClass());
    }

    private static boolean hasElements(ResolvableType type) {
        return kindOf(type) == ResultKind.ELEMENTS || kindOf(type) == ResultKind.LAZY_ELEMENTS;
    }

    private static boolean isMessage(ResolvableType type) {
        return ResultMessages.isMessage(type.toClass());
    }

    /** Whether its value is a collection of messages. */
    public boolean isSeveralMessages() {
        return layers.stream().dropWhile(type -> !hasElements(type)).anyMatch(ResultType::isMessage);
    }

    /** Whether its work begins only after the method has returned, or runs in a coroutine of its own. */
    public boolean isDeferred() {
        return layers.stream()
                .map(ResultType::kindOf)
                .anyMatch(Set.of(ResultKind.PUBLISHER, ResultKind.JOB, ResultKind.CALLABLE)::contains);
    }

    /** The type of each payload that is sent; {@link ResolvableType#NONE} if that is not declared. */
    public ResolvableType payload() {
        boolean isSplit = isSeveralMessages();
        return layers.stream()
                .dropWhile(type -> isSplit && !isMessage(type))
                .filter(type -> hasElements(type) || (kindOf(type) == ResultKind.VALUE && !isMessage(type)))
                .findFirst()
                .orElse(ResolvableType.NONE);
    }

    /** The type of a {@link #payload} when it is written: by then, a stream or a collection of futures is a list of its values. */
    public ResolvableType writtenPayload() {
        int start = layers.indexOf(payload());
        return start < 0 ? ResolvableType.NONE : resolvedFrom(start);
    }

    private ResolvableType resolvedFrom(int layer) {
        if (layer == layers.size()) {
            return ResolvableType.forClass(Object.class);
        }
        ResolvableType type = layers.get(layer);
        if (!hasElements(type)) {
            return kindOf(type) == ResultKind.VALUE ? type : resolvedFrom(layer + 1);
        }
        if (kindOf(contentOf(type)).isWork()) {
            return ResolvableType.forClassWithGenerics(List.class, resolvedFrom(layer + 1));
        }
        return kindOf(type) == ResultKind.ELEMENTS
                ? type
                : ResolvableType.forClassWithGenerics(List.class, contentOf(type));
    }

    /**
     * Refuses a result that would be dropped, and warns of one that is not awaited.
     *
     * @param isSent whether the listener has somewhere to send results
     */
    public void requireEffective(boolean isSent) {
        String name = ClassUtils.getQualifiedMethodName(method);
        for (ResolvableType type : layers) {
            Assert.isTrue(
                    !isNeverRun(type), () -> name + " returns " + type + ", which a listener never runs" + REMEDY);
            if (isNotAwaited(type)) {
                log.warn("{} returns {}, which a listener does not await{}", name, type, REMEDY);
            }
        }
        Assert.isTrue(
                isSent || layers.stream().noneMatch(ResultType::isMessage),
                () -> "The messages that " + name
                        + " returns would not be sent. Name their subject with @SendTo or, in a"
                        + " batch or bucket listener, publish them with a template and return nothing");
    }

    /** For a listener that acknowledges a message when its method has returned. */
    public void requireAwaited() {
        for (ResolvableType type : layers) {
            Assert.isTrue(
                    !isNotAwaited(type),
                    () -> ClassUtils.getQualifiedMethodName(method) + " returns " + type
                            + ", so its message would be acknowledged before the work is done" + REMEDY
                            + ". To acknowledge in your code, set ackMode to MANUAL");
        }
    }

    private static boolean isNeverRun(ResolvableType type) {
        Class<?> raw = type.toClass();
        boolean isRxJava2 = raw.getPackageName().equals("io.reactivex") && kindOf(type) == ResultKind.VALUE;
        return isRxJava2 || ResultKind.isFunction(raw);
    }

    private static boolean isNotAwaited(ResolvableType type) {
        return NOT_AWAITED.contains(type.toClass().getName())
                || kindOf(type.asMap().getGeneric(1)).isWork();
    }

    /** Registers the methods by which results are unwrapped. */
    public static void registerHints(ReflectionHints hints) {
        Map.of("kotlin.Result", KotlinResults.UNBOX, Publishers.UNI, Publishers.UNI_SUBSCRIBE)
                .forEach((type, name) -> hints.registerTypeIfPresent(
                        null, type, hint -> hint.withMethod(name, List.of(), ExecutableMode.INVOKE)));
    }
}
