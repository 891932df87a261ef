package dev.natsbroker.spring.result;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.Publisher;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.ReactiveSecurityContextHolder;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/** Subscribes to the types of reactive libraries. Loads without any of them. */
final class Publishers {
    /** Spring adapts it only if Reactive Streams is there, on which Mutiny does not depend. */
    static final String UNI = "io.smallrye.mutiny.Uni";

    static final String UNI_SUBSCRIBE = "subscribeAsCompletionStage";

    private static final ClassLoader LOADER = Publishers.class.getClassLoader();
    private static final boolean REACTOR = ClassUtils.isPresent("reactor.core.publisher.Mono", LOADER);
    private static final boolean SPRING_SECURITY =
            ClassUtils.isPresent("org.springframework.security.core.context.SecurityContextHolder", LOADER);
    private static final @Nullable Method SUBSCRIBE_TO_UNI = ClassUtils.isPresent(UNI, LOADER)
            ? ClassUtils.getMethodIfAvailable(ClassUtils.resolveClassName(UNI, LOADER), UNI_SUBSCRIBE)
            : null;

    private Publishers() {}

    static CompletionStage<?> subscribe(Object source) throws ReflectiveOperationException {
        if (REACTOR && Reactor.isMono(source)) {
            return Reactor.subscribeToMono(source);
        }
        if (SUBSCRIBE_TO_UNI != null && SUBSCRIBE_TO_UNI.getDeclaringClass().isInstance(source)) {
            return (CompletionStage<?>) SUBSCRIBE_TO_UNI.invoke(source);
        }
        if (source instanceof Flow.Publisher<?> publisher) {
            return EmittedValues.of(publisher);
        }
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(source.getClass());
        if (adapter == null) {
            throw new IllegalStateException(
                    "A listener has returned " + source.getClass().getName()
                            + ", which needs org.jetbrains.kotlinx:kotlinx-coroutines-reactor on the class path");
        }
        return EmittedValues.of(ReactiveStreams.adapt(adapter, source));
    }

    private static final class ReactiveStreams {
        static Flow.Publisher<?> adapt(ReactiveAdapter adapter, Object source) {
            Publisher<?> publisher = adapter.toPublisher(source);
            return FlowAdapters.toFlowPublisher(REACTOR ? Reactor.withContext(publisher) : publisher);
        }
    }

    /** Captures this thread's context, such as the message's observation, for WebClient and others. */
    private static final class Reactor {
        static boolean isMono(Object source) {
            return source instanceof Mono;
        }

        static CompletionStage<?> subscribeToMono(Object mono) {
            Mono<?> source = (Mono<?>) mono;
            ContextView intercepted = intercepted();
            return (intercepted == null ? source : source.contextWrite(intercepted))
                    .contextCapture()
                    .toFuture();
        }

        static Publisher<?> withContext(Publisher<?> publisher) {
            Flux<?> source = Flux.from(publisher);
            ContextView intercepted = intercepted();
            return (intercepted == null ? source : source.contextWrite(intercepted)).contextCapture();
        }

        /** What the listener's interceptors have set, and no accessor captures; null if it has no interceptors. */
        private static @Nullable ContextView intercepted() {
            Map<ScopedValue<?>, Object> values = BoundValues.current();
            if (values == null) {
                return null;
            }
            Context context = Context.of(values);
            return SPRING_SECURITY ? Security.addTo(context) : context;
        }

        private static final class Security {
            static ContextView addTo(Context context) {
                Authentication user = SecurityContextHolder.getContext().getAuthentication();
                return user == null
                        ? context
                        : context.putAll(ReactiveSecurityContextHolder.withAuthentication(user)
                                .readOnly());
            }
        }
    }
}
