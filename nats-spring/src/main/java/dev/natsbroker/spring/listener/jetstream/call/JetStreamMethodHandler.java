package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.JetStreamMessageHandler;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import dev.natsbroker.spring.listener.jetstream.outbound.Result;
import dev.natsbroker.spring.listener.jetstream.outbound.ResultPublisher;
import dev.natsbroker.spring.listener.jetstream.outbound.UnsentResultException;
import dev.natsbroker.spring.listener.method.GenericTypes;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.result.ResultMessages;
import dev.natsbroker.spring.result.ResultType;
import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.PublishInstructions;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.transaction.InboxEntry;
import dev.natsbroker.spring.transaction.ListenerAdvice;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.impl.Headers;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Invokes a method for each message. It waits for an asynchronous result, and publishes the result before the message is acknowledged.
 * Thread-safe.
 */
public final class JetStreamMethodHandler implements JetStreamMessageHandler {
    private static final Logger log = OneLineLogger.of(JetStreamMethodHandler.class);

    /** The results of a collection's first message are numbered from 1000, and so on. So a further subject in a later release changes no id. */
    private static final int NUMBERS_PER_MESSAGE = 1000;

    private final BiFunction<Message, Ack, Call> calls;
    private final List<Call> allCalls;
    private final PayloadConverters converters;
    private final ListenerObservation observation;
    private volatile ResultPublisher results;
    private volatile SendInterceptors interceptors = SendInterceptors.NONE;

    /**
     * Creates a handler whose results continue the trace of their message.
     *
     * @param method created with {@link Ack} as a provided type
     * @param timeout the timeout per invocation; null for no limit
     * @param patterns filter subjects of the listener, for {@code @DestinationVariable}
     * @param sendTo the subjects to publish results to
     */
    public JetStreamMethodHandler(
            ListenerMethod method,
            @Nullable Duration timeout,
            List<SubjectPattern> patterns,
            List<SubjectPattern> sendTo,
            PayloadConverters converters,
            ListenerSettings settings,
            ListenerObservation observation) {
        Call call = new Call(method, timeout, patterns, sendTo, settings);
        this.calls = (message, ack) -> call;
        this.allCalls = List.of(call);
        this.converters = converters;
        this.observation = observation;
        this.results = resultPublisher(settings);
    }

    /** Creates a handler that invokes the method which {@code selector} chooses for each message. */
    public JetStreamMethodHandler(
            HandlerSelector selector,
            @Nullable Duration timeout,
            List<SubjectPattern> patterns,
            PayloadConverters converters,
            ListenerSettings settings,
            ListenerObservation observation) {
        IdentityHashMap<HandlerMethod, Call> all = new IdentityHashMap<>();
        for (HandlerMethod each : selector.methods()) {
            all.put(each, new Call(each.method(), timeout, each.patterns(patterns), each.sendTo(), settings));
        }
        this.calls = (message, ack) -> Objects.requireNonNull(all.get(selector.select(message, ack)));
        this.allCalls = List.copyOf(all.values());
        this.converters = converters;
        this.observation = observation;
        this.results = resultPublisher(settings);
    }

    /** Sets where to find the advice around each method; call it before the listener starts. */
    public void setAdvice(Function<ListenerMethod, ListenerAdvice> source) {
        allCalls.forEach(call -> call.method.setAdvice(source));
    }

    /** Sets the interceptors of the results; call it before the listener starts. */
    public void useSendInterceptors(SendInterceptors interceptors) {
        this.interceptors = interceptors;
    }

    void sendResultsBy(ListenerSettings settings) {
        results = resultPublisher(settings);
    }

    private ResultPublisher resultPublisher(ListenerSettings settings) {
        return new ResultPublisher(
                settings.jetStreamOptions(), settings.confirmTimeout(), settings.coreResults(), observation);
    }

    void use(ConsumerInfo consumer) {
        results.use(consumer);
    }

    @Override
    public void onMessage(Message message, Ack ack) throws Exception {
        Call call = calls.apply(message, ack);
        Object value = call.invoke(message, ack, null);
        if (value != null) {
            for (Result result : resultsOf(call, message, value)) {
                publish(message, result);
            }
        }
    }

    private void publish(Message source, Result result) {
        try {
            results.publish(source, result);
        } catch (UnsentResultException e) {
            throw new RetryLaterException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The method for one message, with the results of its values. */
    Selected select(Message message, Ack ack) {
        return new Selected(calls.apply(message, ack), message);
    }

    /** A message and its method, for a caller that writes the results itself. */
    final class Selected {
        private final Call call;
        private final Message message;

        private Selected(Call call, Message message) {
            this.call = call;
            this.message = message;
        }

        void invoke(Ack ack, InboxEntry entry) throws Exception {
            call.invoke(message, ack, entry);
        }

        List<Result> results(Object value) {
            return resultsOf(call, message, value);
        }
    }

    private List<Result> resultsOf(Call call, Message message, Object value) {
        if (call.sendTo.isEmpty()) {
            log.debug("The value returned for a message on '{}' is discarded: no @SendTo", message.getSubject());
            return List.of();
        }
        if (!ResultMessages.areSeveral(value, call.returnsSeveralMessages)) {
            return resultsForTargets(call, message, ResultMessages.one(value, call.resultType, converters), 0);
        }
        List<Result> all = new ArrayList<>();
        int firstNumber = 0;
        for (OutboundMessage each : ResultMessages.several(value, call.resultType, converters)) {
            firstNumber = Math.addExact(firstNumber, NUMBERS_PER_MESSAGE);
            all.addAll(resultsForTargets(call, message, each, firstNumber));
        }
        return all;
    }

    private List<Result> resultsForTargets(Call call, Message source, OutboundMessage value, int firstNumber) {
        PublishInstructions.removeCopied(value.headers(), source.getHeaders());
        List<Result> all = new ArrayList<>();
        for (SubjectPattern target : call.sendTo) {
            Headers headers = new Headers(value.headers());
            MessageKeys.inherit(source.getHeaders(), headers);
            String subject = call.subjectOf(target, source);
            Headers sent = interceptors.isEmpty() ? headers : interceptors.apply(subject, headers);
            all.add(new Result(firstNumber + all.size(), target.pattern(), subject, sent, value.body()));
        }
        return all;
    }

    /** A method, with the subjects of its messages and of its results. */
    private static final class Call {
        private final List<SubjectPattern> patterns;
        private final List<SubjectPattern> sendTo;
        private final AwaitedMethod method;
        private final boolean returnsSeveralMessages;
        private final Type resultType;

        Call(
                ListenerMethod method,
                @Nullable Duration timeout,
                List<SubjectPattern> patterns,
                List<SubjectPattern> sendTo,
                ListenerSettings settings) {
            this.patterns =
                    patterns.stream().filter(SubjectPattern::hasVariables).toList();
            this.sendTo = sendTo;
            ResultType result = method.result();
            result.requireEffective(!sendTo.isEmpty());
            this.returnsSeveralMessages = result.isSeveralMessages();
            this.resultType = GenericTypes.resolve(result.writtenPayload());
            this.method = new AwaitedMethod(
                    settings.id(),
                    method,
                    timeout,
                    message -> method.invoke(message, ((JetStreamInboundMessage) message).ack()));
        }

        @Nullable
        Object invoke(Message message, Ack ack, @Nullable InboxEntry entry) throws Exception {
            return method.call(new JetStreamInboundMessage(message, patternOf(message), ack), ack, entry);
        }

        String subjectOf(SubjectPattern target, Message source) {
            SubjectPattern pattern = target.hasVariables() ? patternOf(source) : null;
            return pattern == null ? target.subject() : target.expand(pattern.variablesOf(source.getSubject()));
        }

        private @Nullable SubjectPattern patternOf(Message message) {
            for (SubjectPattern pattern : patterns) {
                if (pattern.matches(message.getSubject())) {
                    return pattern;
                }
            }
            return null;
        }
    }
}
