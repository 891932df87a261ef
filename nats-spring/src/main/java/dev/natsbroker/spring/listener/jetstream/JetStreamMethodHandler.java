package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.listener.AsyncResults;
import dev.natsbroker.spring.listener.ListenerInvoker;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.PublishInstructions;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Invokes a method for each message. It waits for an asynchronous result, and publishes the result before the message is acknowledged.
 * Thread-safe.
 */
public final class JetStreamMethodHandler implements JetStreamMessageHandler {
    private static final Logger log = LoggerFactory.getLogger(JetStreamMethodHandler.class);

    private final List<SubjectPattern> patterns;
    private final List<SubjectPattern> sendTo;
    private final PayloadConverters converters;
    private final ListenerInvoker invoker;
    private final ResultPublisher results;

    /**
     * Creates a handler.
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
            ListenerSettings settings) {
        this(method, timeout, patterns, sendTo, converters, settings, ListenerObservation.NONE);
    }

    /** Creates a handler whose results continue the trace of their message. */
    public JetStreamMethodHandler(
            ListenerMethod method,
            @Nullable Duration timeout,
            List<SubjectPattern> patterns,
            List<SubjectPattern> sendTo,
            PayloadConverters converters,
            ListenerSettings settings,
            ListenerObservation observation) {
        this.sendTo = sendTo;
        this.converters = converters;
        this.patterns = patterns.stream().filter(SubjectPattern::hasVariables).toList();
        this.invoker = new ListenerInvoker(
                settings.id(),
                message -> method.invoke(message, ((JetStreamInboundMessage) message).ack()),
                timeout,
                false);
        this.results = new ResultPublisher(settings, observation);
    }

    /** Called before the consumer's first message. */
    void use(ConsumerInfo consumer) {
        results.use(consumer);
    }

    @Override
    public void onMessage(Message message, Ack ack) throws Exception {
        for (Result result : invoke(message, ack)) {
            results.publish(message, result);
        }
    }

    /** Invokes the method, and leaves its results to the caller. */
    List<Result> invoke(Message message, Ack ack) throws Exception {
        Object value = await(invoker.invoke(new JetStreamInboundMessage(message, patternOf(message), ack)));
        if (value == null) {
            return List.of();
        }
        if (sendTo.isEmpty()) {
            log.debug("The value returned for a message on '{}' is discarded: no @SendTo", message.getSubject());
            return List.of();
        }
        return resultsOf(message, OutboundMessage.of(value, null, converters));
    }

    private List<Result> resultsOf(Message source, OutboundMessage value) {
        PublishInstructions.removeCopied(value.headers(), source.getHeaders());
        List<Result> all = new ArrayList<>();
        for (SubjectPattern target : sendTo) {
            Headers headers = new Headers(value.headers());
            all.add(new Result(all.size(), target.pattern(), subjectOf(target, source), headers, value.body()));
        }
        return all;
    }

    private String subjectOf(SubjectPattern target, Message source) {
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

    private static @Nullable Object await(@Nullable Object result) throws Exception {
        if (!(result instanceof CompletionStage<?> stage)) {
            return result;
        }
        try {
            return stage.toCompletableFuture().get();
        } catch (InterruptedException e) {
            AsyncResults.cancel(stage);
            throw e;
        } catch (ExecutionException e) {
            Throwable cause = AsyncResults.unwrap(e);
            if (cause instanceof Error error) {
                throw error;
            }
            throw cause instanceof Exception exception ? exception : e;
        }
    }
}
