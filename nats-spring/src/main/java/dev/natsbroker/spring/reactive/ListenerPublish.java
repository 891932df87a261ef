package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.CallPublishes;
import dev.natsbroker.spring.support.ObservedFuture;
import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import reactor.core.CoreSubscriber;
import reactor.core.Scannable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoOperator;

/** A publish that counts among those of a listener's call, if the listener's thread subscribes to it. */
final class ListenerPublish<T> extends MonoOperator<T, T> {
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
                .doOnCancel(outcome::cancelled)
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

        /** The last answer settles the listener's message, which must not block a thread of Reactor. */
        void cancelled() {
            if (isReported.compareAndSet(false, true)) {
                ReactiveThreads.SUBSCRIBERS.execute(() -> answer(null));
            }
        }

        private void answer(@Nullable Throwable failure) {
            ObservedFuture<?> future = call.newFuture();
            if (failure != null && !dropsErrors(subscriber)) {
                future.watch();
            }
            RuntimeException unchecked = failure == null || failure instanceof RuntimeException
                    ? (RuntimeException) failure
                    : new NatsException("A publish has failed: " + failure, failure);
            if (call.answer(future, unchecked)) {
                call.finish();
            }
        }
    }

    /** Whether the chain ends in a {@code subscribe} without a consumer of errors, and has no operator for them. */
    private static boolean dropsErrors(CoreSubscriber<?> subscriber) {
        Scannable first = Scannable.from(subscriber);
        List<Scannable> chain = Stream.concat(Stream.of(first), first.actuals()).toList();
        return chain.getLast().stepName().equals("lambda")
                && !hasErrorConsumer(chain.getLast())
                && chain.stream().map(Scannable::stepName).noneMatch(step -> step.startsWith("onError"));
    }

    /** Reactor has no public way to ask. Without the field, the message fails, which loses nothing. */
    private static boolean hasErrorConsumer(Scannable lambda) {
        Field consumer = ReflectionUtils.findField(lambda.getClass(), "errorConsumer");
        return consumer != null && consumer.trySetAccessible() && ReflectionUtils.getField(consumer, lambda) != null;
    }
}
