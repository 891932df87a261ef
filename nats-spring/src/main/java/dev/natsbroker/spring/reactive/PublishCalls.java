package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.Internals;
import dev.natsbroker.spring.client.SerialTask;
import dev.natsbroker.spring.core.CallPublishes;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.support.ObservedFuture;
import dev.natsbroker.spring.support.SendInterceptors;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import reactor.core.CoreSubscriber;
import reactor.core.Scannable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoOperator;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/**
 * Publishes one message after the other, in the order of their subscriptions. The calls can block, for the connection or for room.
 * Thread-safe.
 */
final class PublishCalls {
    private record Call(Runnable publish, CompletableFuture<?> result) {}

    private final NatsConnectionFactory connections;
    private final Queue<Call> waiting = new ConcurrentLinkedQueue<>();
    private final SerialTask calling = new SerialTask(ReactiveThreads.SUBSCRIBERS, this::callAll);

    PublishCalls(NatsConnectionFactory connections) {
        Internals.require("io.projectreactor:reactor-core", PublishCalls::checkSubscribers);
        this.connections = connections;
    }

    /** What {@code dropsErrors} reads; Reactor names a step after its class. A trial subscription would depend on the application's hooks. */
    private static void checkSubscribers() throws ReflectiveOperationException {
        Class.forName("reactor.core.publisher.LambdaMonoSubscriber")
                .getDeclaredField("errorConsumer")
                .setAccessible(true);
        Class.forName("reactor.core.publisher.LambdaSubscriber")
                .getDeclaredField("errorConsumer")
                .setAccessible(true);
        Class.forName("reactor.core.publisher.FluxOnErrorResume$ResumeSubscriber");
        Class.forName("reactor.core.publisher.FluxOnErrorReturn$ReturnSubscriber");
    }

    /** Subscribers may block, so they never run on the thread that makes the calls. */
    <T> Mono<T> inTurn(Supplier<CompletableFuture<T>> publish) {
        return ReactiveThreads.result(Mono.deferContextual(
                context -> Mono.fromFuture(add(ReactorObservations.withDelivery(context), publish))));
    }

    /** Marks a publish to a stream, which the acknowledgement of a listener's message may have to wait for. */
    static <T> Mono<T> toStream(Mono<T> publish) {
        return new ListenerPublish<>(publish);
    }

    /** Builds and intercepts a message on the subscriber's thread, whose state the thread that makes the calls does not have. */
    static <S, T> Mono<T> intercepted(Supplier<S> message, Consumer<S> intercept, Function<S, Mono<T>> send) {
        return Mono.deferContextual(context -> send.apply(SendInterceptors.withScopedValues(
                context.stream(),
                () -> ReactorObservations.within(context, () -> {
                    S spec = message.get();
                    intercept.accept(spec);
                    return spec;
                }))));
    }

    private <T> CompletableFuture<T> add(ContextView context, Supplier<CompletableFuture<T>> publish) {
        CompletableFuture<T> result = new CompletableFuture<>();
        waiting.add(new Call(Schedulers.onSchedule(() -> make(context, publish, result)), result));
        calling.trigger();
        return result;
    }

    private void callAll() {
        for (Call call = waiting.poll(); call != null; call = waiting.poll()) {
            if (!call.result().isCancelled()) {
                call.publish().run();
            }
        }
    }

    private <T> void make(ContextView context, Supplier<CompletableFuture<T>> publish, CompletableFuture<T> result) {
        CompletableFuture<T> outcome;
        try {
            outcome = ReactorObservations.within(context, publish);
        } catch (NatsConnectionException e) {
            outcome = CompletableFuture.failedFuture(e);
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
            return;
        }
        boolean hasNoConnection = outcome.isCompletedExceptionally() && connections.getConnectionIfPresent() == null;
        outcome.whenComplete((ack, failure) -> {
            if (failure == null) {
                result.complete(ack);
                return;
            }
            result.completeExceptionally(failure);
            if (hasNoConnection) {
                failWaiting(failure); // each of them would wait for the connection as long again
            }
        });
    }

    private void failWaiting(Throwable failure) {
        for (Call call = waiting.poll(); call != null; call = waiting.poll()) {
            call.result().completeExceptionally(failure);
        }
    }

    /** A publish that counts among those of a listener's call, if the listener's thread subscribes to it. */
    private static final class ListenerPublish<T> extends MonoOperator<T, T> {
        ListenerPublish(Mono<T> publish) {
            super(publish);
        }

        @Override
        public void subscribe(CoreSubscriber<? super T> actual) {
            CallPublishes call = CallPublishes.ofThisThread();
            if (call == null) {
                source.subscribe(actual);
                return;
            }
            call.add();
            Outcome outcome = new Outcome(call, actual, new AtomicBoolean());
            CompletableFuture<? extends T> publish = source.doOnSuccess(ack -> outcome.report(null))
                    .doOnError(outcome::report)
                    .doOnCancel(() -> outcome.report(null))
                    .contextWrite(actual.currentContext())
                    .toFuture();
            Mono.fromFuture(publish, true)
                    .doOnCancel(() -> {
                        // Where nobody would learn that the message was not sent, it goes on, and its outcome counts.
                        if (!dropsErrors(actual)) {
                            publish.cancel(false);
                        }
                    })
                    .subscribe(actual);
        }

        private record Outcome(CallPublishes call, CoreSubscriber<?> subscriber, AtomicBoolean isReported) {
            void report(@Nullable Throwable failure) {
                if (isReported.compareAndSet(false, true)) {
                    answer(failure);
                }
            }

            /** The last answer settles the listener's message, which must neither block a thread of Reactor nor wait for a carrier. */
            private void answer(@Nullable Throwable failure) {
                ObservedFuture<?> future = call.newFuture();
                if (failure != null && !dropsErrors(subscriber)) {
                    future.watch();
                }
                RuntimeException unchecked = failure == null || failure instanceof RuntimeException
                        ? (RuntimeException) failure
                        : new NatsException("A publish has failed: " + failure, failure);
                if (call.answer(future, unchecked)) {
                    ReactiveThreads.SUBSCRIBERS.execute(call::finish);
                }
            }
        }

        /** Whether the chain ends in a {@code subscribe(…)} without a consumer of errors, and has no operator for them. */
        private static boolean dropsErrors(CoreSubscriber<?> subscriber) {
            Scannable first = Scannable.from(subscriber);
            List<Scannable> chain =
                    Stream.concat(Stream.of(first), first.actuals()).toList();
            return chain.getLast().stepName().equals("lambda")
                    && !hasErrorConsumer(chain.getLast())
                    && chain.stream().map(Scannable::stepName).noneMatch(step -> step.startsWith("onError"));
        }

        /** Reactor has no public way to ask. */
        private static boolean hasErrorConsumer(Scannable lambda) {
            Field consumer = ReflectionUtils.findField(lambda.getClass(), "errorConsumer");
            return consumer != null
                    && consumer.trySetAccessible()
                    && ReflectionUtils.getField(consumer, lambda) != null;
        }
    }
}
