package dev.natsbroker.spring.config;

import dev.natsbroker.spring.listener.CoreListenerContainer;
import dev.natsbroker.spring.listener.CoreListenerOptions;
import dev.natsbroker.spring.listener.ListenerCall;
import dev.natsbroker.spring.listener.ListenerHandler;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.method.ListenerKind;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.support.SendInterceptors;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * Endpoint for a listener on core NATS subjects. Unset properties use the defaults of the container factory. Configure the endpoint, then pass
 * it to {@link NatsListenerEndpointRegistry#register}.
 *
 * @since 0.1.0
 */
public final class CoreListenerEndpoint extends InvokingListenerEndpoint {
    private static final String NO_QUEUE = "none";

    private final List<SubjectPattern> subjects;
    private String queue = "";
    private List<String> sendTo = List.of();
    private UnaryOperator<ListenerObservation> observationDecorator = UnaryOperator.identity();
    private ListenerCall.@Nullable Kind kind = ListenerCall.Kind.SUBSCRIPTION;
    private @Nullable Integer concurrency;
    private @Nullable Executor executor;
    private @Nullable Long pendingMessagesMax;
    private @Nullable Long pendingBytesMax;

    /**
     * Creates an endpoint with the given id and subjects, which may contain wildcards and placeholders.
     *
     * @throws IllegalArgumentException if there are no subjects, or one is not valid
     */
    public CoreListenerEndpoint(String id, List<String> subjects) {
        super(id);
        Assert.isTrue(!subjects.isEmpty(), () -> "Listener '" + id + "' has no subjects; name at least one");
        this.subjects = ListenedSubjects.parse(subjects);
    }

    /** Queue group; {@code none} means none, empty means that of the container factory. */
    public void setQueue(String queue) {
        this.queue = queue;
    }

    /** Sets the subjects for return values if a message has no reply subject; placeholders are filled from those in the listener's subject. */
    public void setSendTo(List<String> sendTo) {
        this.sendTo = List.copyOf(sendTo);
    }

    /** Sets the maximum number of messages processed concurrently. */
    public void setConcurrency(int concurrency) {
        this.concurrency = concurrency;
    }

    /** Sets the executor that runs the handler. */
    public void setExecutor(Executor executor) {
        this.executor = executor;
    }

    /** Sets the maximum number of pending messages in memory; 0 for no limit. */
    public void setPendingMessagesMax(long pendingMessagesMax) {
        this.pendingMessagesMax = pendingMessagesMax;
    }

    /** Sets the maximum number of pending bytes in memory; 0 for no limit. */
    public void setPendingBytesMax(long pendingBytesMax) {
        this.pendingBytesMax = pendingBytesMax;
    }

    /** Sets a decorator for the observation of message processing. */
    public void setObservationDecorator(UnaryOperator<ListenerObservation> observationDecorator) {
        this.observationDecorator = observationDecorator;
    }

    /**
     * Sets the kind of call that interceptors see; null if neither the listener nor its replies are intercepted.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void setKind(ListenerCall.@Nullable Kind kind) {
        this.kind = kind;
    }

    @Override
    public NatsListenerContainer createContainer(NatsListenerContainerFactory defaults) {
        CoreListenerOptions options = new CoreListenerOptions(
                subjects,
                queueOr(defaults.getQueue()),
                sendTo.stream().map(SubjectPattern::parse).toList(),
                kind == null ? SendInterceptors.NONE : defaults.sendInterceptors(),
                orElse(concurrency, defaults.getConcurrency()),
                executor == null ? defaults.getExecutor() : executor,
                timeout(defaults),
                errorHandler(defaults),
                autoStartup(defaults),
                defaults.getShutdownTimeout(),
                orElse(pendingMessagesMax, defaults.getPendingMessagesMax()),
                orElse(pendingBytesMax, defaults.getPendingBytesMax()),
                defaults.isIncludeExceptionMessage());
        CoreListenerContainer container = new CoreListenerContainer(
                getId(),
                connection(defaults),
                options,
                handler(defaults),
                defaults.getConverters(),
                observationDecorator.apply(defaults.getObservation()));
        container.setInterceptors(kind == null ? null : defaults.interceptors(getId(), kind));
        return container;
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    @Override
    public List<ListenerOperation> describe(NatsListenerContainerFactory defaults) {
        return List.of(new ListenerOperation(
                getId(),
                connection(defaults).getName(),
                new ListenerOperation.FromSubscription(queueOr(defaults.getQueue())),
                subjects,
                signature(defaults),
                sendTo.stream().map(SubjectPattern::parse).toList()));
    }

    @Override
    ListenerHandler methodHandler(NatsListenerContainerFactory defaults) {
        ListenerMethod listener = listenerMethod(defaults);
        listener.requireVariables(subjects);
        listener.checkArguments(ListenerKind.CORE, subjects);
        return ListenerHandler.of(listener);
    }

    private @Nullable String queueOr(@Nullable String otherwise) {
        String name = queue.isEmpty() ? otherwise : queue;
        return name == null || name.isEmpty() || name.equals(NO_QUEUE) ? null : name;
    }

    private static <T> T orElse(@Nullable T value, T otherwise) {
        return value == null ? otherwise : value;
    }
}
