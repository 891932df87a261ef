package dev.natsbroker.spring.config;

import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.call.HandlerMethod;
import dev.natsbroker.spring.listener.jetstream.call.HandlerSelector;
import dev.natsbroker.spring.listener.method.ListenerMethodFactory;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import java.lang.reflect.Method;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * A bean whose methods share one consumer, as a class with {@code @JetStreamListener} declares it.
 *
 * @param bean the bean, perhaps a proxy
 * @param handlers its methods, at least one
 * @param typeHeader the header with a message's type; null for the CloudEvents attribute
 * @param payloadType what a payload is read as, for the methods that are chosen by its class; null for the class that its sender names
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record ListenerClass(
        Object bean,
        List<Handler> handlers,
        @Nullable String typeHeader,
        @Nullable Class<?> payloadType) {

    /** Checks that there is a method. */
    public ListenerClass {
        Assert.isTrue(!handlers.isEmpty(), "A listener class needs methods; annotate them with @JetStreamHandler");
        handlers = List.copyOf(handlers);
    }

    /**
     * One method, with the attributes of {@code @JetStreamHandler}.
     *
     * @param method can be invoked on the bean
     * @param subjects the subjects of its messages; empty for any
     * @param types the types of its messages; empty for any
     * @param isDefault whether it takes the messages that no other method takes
     * @param sendTo the subjects to publish its results to
     */
    public record Handler(
            Method method, List<String> subjects, List<String> types, boolean isDefault, List<String> sendTo) {}

    HandlerSelector selector(List<SubjectPattern> filter, NatsListenerContainerFactory defaults) {
        ListenerMethodFactory factory = defaults.createMethodFactory();
        List<HandlerMethod> methods = handlers.stream()
                .map(handler -> new HandlerMethod(
                        factory.create(bean, handler.method, Ack.class),
                        parse(handler.subjects),
                        handler.types,
                        handler.isDefault,
                        parse(handler.sendTo)))
                .toList();
        return new HandlerSelector(methods, filter, typeHeader, payloadType, defaults.getConverters());
    }

    private static List<SubjectPattern> parse(List<String> subjects) {
        return ListenedSubjects.parse(subjects);
    }
}
