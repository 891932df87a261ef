package dev.natsbroker.spring.listener.method;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;

/**
 * Creates a {@code Mono}, a {@code Flux}, a Kotlin {@code Flow} and the like for values that are already there.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ReactiveTypes {
    private static final boolean REACTOR =
            ClassUtils.isPresent("reactor.core.publisher.Flux", ReactiveTypes.class.getClassLoader());

    /** Asked before Spring's registry, which loads hundreds of classes. */
    private static final Pattern NAMES = Pattern.compile(
            "(reactor|org.reactivestreams|kotlinx.coroutines|io.reactivex|io.smallrye.mutiny)[.].*|java.util.concurrent.(Flow|Complet).*");

    private ReactiveTypes() {}

    /** Whether the type belongs to a reactive library. */
    public static boolean isOne(Class<?> type) {
        return NAMES.matcher(type.getName()).matches();
    }

    /** Whether it stands for values or work to come, unlike a library's tuples. */
    public static boolean isAsynchronous(Class<?> type) {
        return isOne(type)
                && (CompletionStage.class.isAssignableFrom(type)
                        || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null);
    }

    /** Returns null unless instances of this very type can be created from values. */
    public static @Nullable ReactiveAdapter adapterOf(Class<?> type) {
        ReactiveAdapter adapter = REACTOR && isOne(type)
                ? ReactiveAdapterRegistry.getSharedInstance().getAdapter(type)
                : null;
        return adapter != null
                        && !adapter.isNoValue()
                        && (adapter.getReactiveType() == type || type == CompletableFuture.class)
                ? adapter
                : null;
    }

    static Object of(ReactiveAdapter adapter, List<?> values) {
        return Reactor.of(adapter, values);
    }

    /** Separate class, so that the outer class loads without Reactor. */
    private static final class Reactor {
        static Object of(ReactiveAdapter adapter, List<?> values) {
            return adapter.fromPublisher(Flux.fromIterable(values));
        }
    }
}
