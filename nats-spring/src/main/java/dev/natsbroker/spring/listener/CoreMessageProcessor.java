package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.ThreadContext;
import dev.natsbroker.spring.listener.ListenerObservation.Processing;
import dev.natsbroker.spring.listener.ListenerObservation.Scope;
import dev.natsbroker.spring.listener.method.InboundMessage;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.result.BoundValues;
import dev.natsbroker.spring.result.Results;
import dev.natsbroker.spring.support.CopiedHeaders;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Processes one message of a core listener: invokes the handler, then sends its result or handles its failure. No exception propagates, so
 * that the next message is processed.
 */
final class CoreMessageProcessor {
    private static final Logger log = OneLineLogger.of(CoreMessageProcessor.class);

    private final NatsListenerContainer container;
    private final ScopedValue.Carrier asHandler;
    private final ListenerInvoker invoker;
    private final @Nullable NatsListenerErrorHandler errorHandler;
    private final Replies replies;
    private final ListenerObservation observation;
    private final ListenerCounters counters;
    private @Nullable ListenerInterceptors interceptors;

    CoreMessageProcessor(
            NatsListenerContainer container,
            ListenerInvoker invoker,
            @Nullable NatsListenerErrorHandler errorHandler,
            Replies replies,
            ListenerObservation observation,
            ListenerCounters counters) {
        this.container = container;
        this.asHandler = CurrentHandler.of(container);
        this.invoker = invoker;
        this.errorHandler = errorHandler;
        this.replies = replies;
        this.observation = observation;
        this.counters = counters;
    }

    void setInterceptors(@Nullable ListenerInterceptors interceptors) {
        this.interceptors = interceptors;
    }

    /** Processes a message; returns a stage that completes when processing ends, or null if it has already ended. */
    @Nullable
    CompletionStage<?> process(Connection connection, Message message, SubjectPattern pattern) {
        ThreadContext context = ThreadContext.beforeCall();
        try {
            return asHandler.call(() -> call(connection, message, pattern));
        } finally {
            context.restore();
        }
    }

    @SuppressWarnings("try") // the scope variable is only used by try-with-resources
    private @Nullable CompletionStage<?> call(Connection connection, Message message, SubjectPattern pattern) {
        counters.countReceived();
        Processing processing = observation.start(container, pattern.pattern(), message);
        Work work = new Work(connection, new InboundMessage(CopiedHeaders.mark(message), pattern), pattern, processing);
        if (interceptors != null) {
            return new InterceptedCall(work).run(interceptors);
        }
        Object result;
        try (Scope scope = processing.enter()) {
            result = invoker.invoke(work.message);
        } catch (Throwable e) {
            fail(work, e);
            return null;
        }
        if (result instanceof CompletionStage<?> stage) {
            return stage.handle((value, failure) -> endLater(work, value, failure, null));
        }
        end(work, result, null, null);
        return null;
    }

    /** Handles a message for which the handler could not be invoked. */
    void reject(Connection connection, Message message, SubjectPattern pattern, Exception reason) {
        counters.countReceived();
        Processing processing = observation.start(container, pattern.pattern(), message);
        fail(
                new Work(connection, new InboundMessage(CopiedHeaders.mark(message), pattern), pattern, processing),
                reason);
    }

    private @Nullable Object endLater(
            Work work, @Nullable Object value, @Nullable Throwable failure, @Nullable BoundValues values) {
        return asHandler.call(() -> end(work, value, failure, values));
    }

    private @Nullable Object end(
            Work work, @Nullable Object value, @Nullable Throwable failure, @Nullable BoundValues values) {
        Throwable failed = failure == null ? null : AsyncResults.unwrap(failure);
        if (failed == null) {
            try {
                reply(work, value);
            } catch (Exception e) {
                failed = e;
            }
        }
        if (failed == null) {
            counters.countProcessed();
            work.processing.stop(null);
        } else {
            fail(work, failed, values, true);
        }
        return null;
    }

    @SuppressWarnings("try") // the scope variable is only used by try-with-resources
    private void reply(Work work, @Nullable Object value) {
        if (value != null) {
            try (Scope scope = replies.hasSendTo() ? work.processing.enter() : Scope.NONE) {
                replies.send(
                        work.connection,
                        work.message.getNativeMessage(),
                        work.pattern,
                        value,
                        invoker.returnsSeveralMessages(),
                        invoker.resultType());
            }
        } else if (invoker.repliesToNull()) {
            replies.sendNoValue(work.connection, work.message.getNativeMessage());
        }
    }

    private void fail(Work work, Throwable failure) {
        fail(work, failure, null, true);
    }

    /**
     * @param values what interceptors have bound; null if there are none
     * @param answers false if the result has already been sent
     */
    @SuppressWarnings("try") // the scope variable is only used by try-with-resources
    private void fail(Work work, Throwable failure, @Nullable BoundValues values, boolean answers) {
        try (Scope scope = work.processing.enter()) {
            Object reply = AsyncResults.adapt(recover(work, failure));
            if (reply instanceof CompletionStage<?> stage) {
                stage.whenComplete((value, ofHandler) -> {
                    if (ofHandler != null) {
                        log.error(
                                "The error handler of listener '{}' has failed for {}",
                                container.getId(),
                                failure,
                                ofHandler);
                    }
                    if (answers) {
                        (values == null ? asHandler : values.rebound()).run(() -> answerFailure(work, failure, value));
                    }
                });
            } else if (answers) {
                answerFailure(work, failure, reply);
            }
        } catch (Exception e) {
            log.error("Listener '{}' could not handle its failure: {}", container.getId(), failure, e);
        } finally {
            counters.countFailed();
            work.processing.stop(failure);
        }
    }

    private void answerFailure(Work work, Throwable failure, @Nullable Object reply) {
        try {
            if (reply != null) {
                replies.send(
                        work.connection, work.message.getNativeMessage(), work.pattern, reply, false, Object.class);
            } else if (invoker.repliesToCallers()) {
                replies.sendError(work.connection, work.message.getNativeMessage(), failure);
            }
        } catch (Exception e) {
            log.error("Listener '{}' could not send the error reply: {}", container.getId(), failure, e);
        }
    }

    /** The reply of the error handler, null if there is none. */
    private @Nullable Object recover(Work work, Throwable cause) {
        ListenerExecutionException failure =
                new ListenerExecutionException(container.getId(), work.message.getSubject(), cause);
        if (errorHandler == null) {
            report(failure);
            return null;
        }
        try {
            return errorHandler.handleError(work.message, failure);
        } catch (Exception e) {
            if (e != failure && e != cause) {
                failure.addSuppressed(e);
            }
            report(failure);
            return null;
        }
    }

    private void report(ListenerExecutionException failure) {
        if (failure.getFailure() instanceof ErrorReplyException reply) {
            log.debug("Listener '{}' replies with an error: {}", container.getId(), reply.getMessage());
        } else if (failure.isInvalidMessage() && failure.getSuppressed().length == 0) {
            log.warn(
                    "Listener '{}' was sent a message that it cannot handle: {}",
                    container.getId(),
                    failure.getFailure().getMessage());
        } else {
            log.error("{}", failure.getMessage(), failure);
        }
    }

    /** A call whose result, if it is ready, is sent within the interceptors. Owned by the thread of the call until {@link #run} returns. */
    private final class InterceptedCall {
        private final Work work;
        private final BoundValues values = new BoundValues();
        private @Nullable CompletionStage<?> pending;
        private boolean hasReplied;

        InterceptedCall(Work work) {
            this.work = work;
        }

        @SuppressWarnings("try") // the scope variable is only used by try-with-resources
        @Nullable
        CompletionStage<?> run(ListenerInterceptors interceptors) {
            try (Scope scope = work.processing.enter()) {
                interceptors.around(work.message.getNativeMessage(), values, this::invokeAndReply);
            } catch (Throwable e) {
                Thread.interrupted(); // an interceptor's flag must not end the thread that receives the messages
                if (pending != null) {
                    AsyncResults.cancel(pending);
                }
                values.rebound().run(() -> fail(work, e, values, !hasReplied));
                return null;
            }
            Thread.interrupted();
            if (pending != null) {
                return pending.handle(
                        (value, failure) -> values.rebound().call(() -> endLater(work, value, failure, values)));
            }
            counters.countProcessed();
            work.processing.stop(null);
            return null;
        }

        private void invokeAndReply() throws Exception {
            Object result = invoker.invoke(work.message);
            if (result instanceof CompletionStage<?> stage) {
                if (!AsyncResults.isDone(stage)) {
                    pending = stage;
                    return;
                }
                result = Results.await(stage.toCompletableFuture());
            }
            reply(work, result);
            hasReplied = result != null || invoker.repliesToNull();
        }
    }

    private record Work(Connection connection, InboundMessage message, SubjectPattern pattern, Processing processing) {}
}
