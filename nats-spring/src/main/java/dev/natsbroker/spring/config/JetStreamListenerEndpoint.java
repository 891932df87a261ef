package dev.natsbroker.spring.config;

import dev.natsbroker.spring.config.ListenerOperation.FromStream;
import dev.natsbroker.spring.core.Sender;
import dev.natsbroker.spring.listener.ListenerCall;
import dev.natsbroker.spring.listener.ListenerInterceptors;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.JetStreamBatchHandler;
import dev.natsbroker.spring.listener.jetstream.JetStreamErrorHandler;
import dev.natsbroker.spring.listener.jetstream.JetStreamMessageHandler;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import dev.natsbroker.spring.listener.jetstream.call.HandlerSelector;
import dev.natsbroker.spring.listener.jetstream.call.Handlers;
import dev.natsbroker.spring.listener.jetstream.call.InboxHandlers;
import dev.natsbroker.spring.listener.jetstream.call.JetStreamBatchMethodHandler;
import dev.natsbroker.spring.listener.jetstream.call.JetStreamMethodHandler;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.listener.method.ListenerKind;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import dev.natsbroker.spring.listener.method.MessageSignature;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.transaction.AbortedTransactions;
import dev.natsbroker.spring.transaction.Inbox;
import dev.natsbroker.spring.transaction.InboxOrigins;
import dev.natsbroker.spring.transaction.ListenerAdvice;
import dev.natsbroker.spring.transaction.TransactionWatch;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.util.Assert;

/**
 * Endpoint for a listener on a stream. Unset properties use the defaults of the container factory. Configure the endpoint, then pass it to
 * {@link NatsListenerEndpointRegistry#register}.
 *
 * @since 0.1.0
 */
public final class JetStreamListenerEndpoint extends AbstractNatsListenerEndpoint {
    private final String stream;
    private final @Nullable String consumer;
    private List<SubjectPattern> subjects = List.of();
    private List<SubjectPattern> sendTo = List.of();
    private Consumer<ConsumerSettings.Builder> consumerSettings = builder -> {};
    private Consumer<ListenerSettings.Builder> settings = builder -> {};
    private @Nullable UnaryOperator<RetrySettings> retry;
    private @Nullable JetStreamMessageHandler handler;
    private @Nullable JetStreamBatchHandler batchHandler;
    private @Nullable ListenerClass listenerClass;
    private @Nullable String orderBy;
    private @Nullable Inbox inbox;
    private boolean batch;
    private @Nullable Executor executor;

    /**
     * Creates an endpoint with the given id for a stream.
     *
     * @param consumer durable name; null for an ordered consumer
     */
    public JetStreamListenerEndpoint(String id, String stream, @Nullable String consumer) {
        super(id);
        this.stream = stream;
        this.consumer = consumer;
    }

    /** Sets the filter subjects, which may contain wildcards and placeholders. */
    public void setSubjects(List<String> subjects) {
        this.subjects = ListenedSubjects.parse(subjects);
    }

    /** Sets by what messages are ordered: {@code key} for their keys, or else a placeholder of the subjects; null for no order. */
    public void setOrderBy(@Nullable String placeholder) {
        this.orderBy = placeholder;
    }

    /** Sets the inbox in whose transaction the method runs, once for each message; null for none. */
    public void setInbox(@Nullable Inbox inbox) {
        this.inbox = inbox;
    }

    /** Sets the handler to invoke for each message. */
    public void setHandler(JetStreamMessageHandler handler) {
        this.handler = handler;
    }

    /** Sets the handler to invoke for each batch. */
    public void setBatchHandler(JetStreamBatchHandler batchHandler) {
        this.batchHandler = batchHandler;
    }

    /** Sets the bean method to invoke for messages or batches; it supports the same arguments as {@code @JetStreamListener}. */
    public void setMethod(Object bean, Method method, boolean batch) {
        setBeanMethod(bean, method);
        this.batch = batch;
    }

    /**
     * Sets a bean whose methods share the consumer, instead of one method.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void setListenerClass(ListenerClass listenerClass) {
        this.listenerClass = listenerClass;
    }

    /** Sets the subjects to which return values are published; placeholders are filled from those in the listener's subjects. */
    public void setSendTo(List<String> sendTo) {
        this.sendTo = sendTo.stream().map(SubjectPattern::parse).toList();
    }

    /** Sets a customizer for the consumer settings. */
    public void setConsumerSettings(Consumer<ConsumerSettings.Builder> consumerSettings) {
        this.consumerSettings = consumerSettings;
    }

    /** Sets a customizer for the listener settings. */
    public void setSettings(Consumer<ListenerSettings.Builder> settings) {
        this.settings = settings;
    }

    /**
     * Customizes the container factory's retry settings and uses them instead of its error handler. Has no effect if {@link #setSettings} sets
     * an error handler.
     */
    public void setRetry(UnaryOperator<RetrySettings> retry) {
        this.retry = retry;
    }

    /** Sets the executor that runs the handlers. */
    public void setExecutor(@Nullable Executor executor) {
        this.executor = executor;
    }

    @Override
    public NatsListenerContainer createContainer(NatsListenerContainerFactory defaults) {
        JetStreamListenerDefaults jetStream = defaults.getJetStream();
        ConsumerSettings wanted = consumer(jetStream);
        ListenerSettings.Builder configured = settings(defaults);
        ListenerSettings how = configured.build();
        InboxHandlers once =
                inbox == null ? null : inboxHandlers(inbox, connection(defaults).getName(), wanted, how);
        BeanFactory beans = defaults.beanFactory();
        if (beans != null && (AbortedTransactions.arePossible() || isBatch() || inbox != null)) {
            TransactionWatch.connect(beans);
        }
        ListenerInterceptors interceptors =
                defaults.interceptors(getId(), isBatch() ? ListenerCall.Kind.BATCH : ListenerCall.Kind.STREAM);
        ListenerAdvice.Listener listener =
                new ListenerAdvice.Listener(getId(), acknowledges(wanted, how), interceptors != null, inbox, beans);
        boolean starts = autoStartup(defaults);
        HandlerSelector selector = listenerClass == null ? null : listenerClass.selector(subjects, defaults);
        Handlers handlers = isBatch()
                ? new Handlers(null, batchHandler(defaults, listener), selector, once, interceptors)
                : new Handlers(handler(defaults, how, listener, selector), null, selector, once, interceptors);
        var container = new StreamListenerContainer(connection(defaults), wanted, how, starts, handlers);
        container.setDefaultPrefetch(configured.hasDefaultPrefetch());
        container.setStreamDefinitions(jetStream.getStreamDefinitions());
        container.setScheduler(jetStream.getScheduler());
        container.setObservation(defaults.getObservation());
        Executor chosen = executor(defaults);
        if (chosen != null) {
            container.setExecutor(chosen);
        }
        return container;
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    @Override
    public List<ListenerOperation> describe(NatsListenerContainerFactory defaults) {
        String connection = connection(defaults).getName();
        String deadLetter = settings(defaults).build().deadLetterSubject();
        List<SubjectPattern> filter = subjects.isEmpty()
                ? consumer(defaults.getJetStream()).filterSubjects().stream()
                        .map(SubjectPattern::parse)
                        .toList()
                : subjects;
        if (listenerClass == null) {
            FromStream source = new FromStream(stream, consumer, orderBy, deadLetter, List.of(), null);
            MessageSignature signature =
                    batch ? signature(defaults, Ack.class, List.class) : signature(defaults, Ack.class);
            return List.of(new ListenerOperation(getId(), connection, source, filter, signature, sendTo));
        }
        String typeHeader = listenerClass.typeHeader();
        return listenerClass.selector(subjects, defaults).methods().stream()
                .map(each -> new ListenerOperation(
                        getId() + "." + each.method().getMethod().getName(),
                        connection,
                        new FromStream(stream, consumer, orderBy, deadLetter, each.types(), typeHeader),
                        each.subjects().isEmpty() ? filter : each.subjects(),
                        each.method().signature(),
                        each.sendTo()))
                .toList();
    }

    private ConsumerSettings consumer(JetStreamListenerDefaults defaults) {
        ConsumerSettings.Builder builder = ConsumerSettings.builder(stream, consumer);
        defaults.getConsumer().accept(builder);
        if (!subjects.isEmpty()) {
            builder.filterSubjects(
                    subjects.stream().map(SubjectPattern::subject).toArray(String[]::new));
        }
        if ("key".equals(orderBy)
                && subjects.stream()
                        .noneMatch(subject -> subject.variableNames().contains("key"))) {
            builder.orderByKey(true);
        } else if (orderBy != null) {
            builder.orderByToken(positionOf(orderBy));
        }
        consumerSettings.accept(builder);
        return builder.build();
    }

    private int positionOf(String placeholder) {
        List<Integer> positions = subjects.stream()
                .map(subject -> subject.positionOf(placeholder))
                .distinct()
                .toList();
        Assert.isTrue(
                positions.size() == 1,
                () -> "Listener '" + getId() + "' is ordered by {" + placeholder
                        + "} and needs subjects that all have it at the same position, but has " + subjects
                        + "; orderBy = \"key\" orders by the key that the sender states");
        return positions.get(0);
    }

    private ListenerSettings.Builder settings(NatsListenerContainerFactory defaults) {
        ListenerSettings.Builder builder = ListenerSettings.builder(getId())
                .concurrency(defaults.getConcurrency())
                .shutdownTimeout(defaults.getShutdownTimeout())
                .errorHandler(errorHandler(defaults.getJetStream()));
        defaults.getJetStream().getSettings().accept(builder);
        settings.accept(builder);
        return builder;
    }

    private JetStreamErrorHandler errorHandler(JetStreamListenerDefaults defaults) {
        JetStreamErrorHandler common = defaults.getErrorHandler();
        if (retry != null) {
            return retry.apply(defaults.getRetry());
        }
        return common == null ? defaults.getRetry() : common;
    }

    /** Uses the factory's executor only if it provides a thread per task, because these tasks run as long as the listener. */
    private @Nullable Executor executor(NatsListenerContainerFactory defaults) {
        if (executor != null) {
            return executor;
        }
        Executor ofJetStream = defaults.getJetStream().getExecutor();
        boolean unlimited = defaults.getExecutor() instanceof SimpleAsyncTaskExecutor;
        return ofJetStream == null && unlimited ? defaults.getExecutor() : ofJetStream;
    }

    private boolean isBatch() {
        return batch || batchHandler != null;
    }

    private InboxHandlers inboxHandlers(
            Inbox chosen, String connection, ConsumerSettings wanted, ListenerSettings how) {
        requireForInbox(handler == null && batchHandler == null, "a method instead of a handler");
        requireForInbox(
                acknowledges(wanted, how),
                "an acknowledgement after the commit: use mode PULL or PUSH, and ack mode AUTO, CONFIRMED or BATCH");
        requireForInbox(
                how.coreResults().isEmpty(),
                "a stream for its results, which go through the outbox: remove coreResults");
        return new InboxHandlers(chosen, wanted, new InboxOrigins(connection, how.jetStreamOptions()));
    }

    /** Whether the container acknowledges a message when its handler has returned. */
    private static boolean acknowledges(ConsumerSettings wanted, ListenerSettings how) {
        return wanted.mode() != DeliveryMode.ORDERED
                && how.ackMode() != AckMode.NONE
                && how.ackMode() != AckMode.MANUAL;
    }

    private ListenerAdvice adviceOf(ListenerMethod called, ListenerAdvice.Listener listener) {
        if (inbox != null) {
            requireTransactional(called);
        }
        if (listener.acknowledges()) {
            called.result().requireAwaited();
        }
        return ListenerAdvice.of(listener, called.getBean(), called.getMethod());
    }

    private void requireTransactional(ListenerMethod called) {
        requireForInbox(
                !called.isAsynchronous(),
                "a method that does its work on the transaction's thread: return a value, not a future or a Mono");
        requireForInbox(
                !takes(called, Ack.class), "a method without an Ack, which could settle a message before the commit");
    }

    private void requireForInbox(boolean condition, String what) {
        Assert.isTrue(condition, () -> "Listener '" + getId() + "' has an inbox, and so needs " + what);
    }

    private static boolean takes(ListenerMethod called, Class<?> type) {
        return Arrays.stream(called.getMethodParameters())
                .anyMatch(parameter -> parameter.nestedIfOptional().getNestedParameterType() == type);
    }

    private JetStreamMessageHandler handler(
            NatsListenerContainerFactory defaults,
            ListenerSettings how,
            ListenerAdvice.Listener listener,
            @Nullable HandlerSelector selector) {
        if (handler != null) {
            return handler;
        }
        JetStreamMethodHandler each = methodHandler(defaults, how, selector);
        each.setAdvice(called -> adviceOf(called, listener));
        each.useSendInterceptors(defaults.sendInterceptors());
        return each;
    }

    private JetStreamMethodHandler methodHandler(
            NatsListenerContainerFactory defaults, ListenerSettings how, @Nullable HandlerSelector selector) {
        if (selector != null) {
            selector.methods()
                    .forEach(each -> each.method().checkArguments(ListenerKind.STREAM, each.patterns(subjects)));
            return new JetStreamMethodHandler(
                    selector, timeout(defaults), subjects, defaults.getConverters(), how, defaults.getObservation());
        }
        ListenerMethod called = listenerMethod(defaults, Ack.class);
        called.checkArguments(ListenerKind.STREAM, subjects);
        return new JetStreamMethodHandler(
                called, timeout(defaults), subjects, sendTo, defaults.getConverters(), how, defaults.getObservation());
    }

    private JetStreamBatchHandler batchHandler(
            NatsListenerContainerFactory defaults, ListenerAdvice.Listener listener) {
        if (batchHandler != null) {
            return batchHandler;
        }
        Assert.isTrue(
                sendTo.isEmpty(),
                () -> "Listener '" + getId()
                        + "' takes batches and has @SendTo: the result of a batch cannot be attributed to one message");
        ListenerMethod called = listenerMethod(defaults, Ack.class, List.class);
        Assert.isTrue(
                !takes(called, Sender.class),
                () -> "Listener '" + getId()
                        + "' takes batches and a Sender, but each message has its own: use Sender.of(message)");
        JetStreamBatchMethodHandler all = new JetStreamBatchMethodHandler(
                getId(), called, timeout(defaults), BatchElements.of(called, defaults.getConverters()));
        called.checkArguments(ListenerKind.BATCH, subjects);
        all.setStream(stream);
        all.setSubjects(subjects);
        all.setAdvice(method -> adviceOf(method, listener));
        return all;
    }
}
