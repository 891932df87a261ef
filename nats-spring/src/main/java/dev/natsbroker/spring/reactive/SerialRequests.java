package dev.natsbroker.spring.reactive;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * Subscribes to a source that may block, and requests from it, on an executor and one call at a time (Reactive Streams, rule 2.7).
 *
 * <p>Design note: {@code subscribeOn} would not do, even with a serial worker. It requests directly when it is called on the thread that has
 * subscribed, and in a pool that thread may be doing other work by then.
 */
final class SerialRequests<T> extends Flux<T> {
    private final Flux<T> source;
    private final Executor starter;
    private final Executor executor;

    SerialRequests(Flux<T> source, Executor executor) {
        this(source, executor, executor);
    }

    /** @param starter subscribes, which may block until other sources have been read */
    SerialRequests(Flux<T> source, Executor starter, Executor executor) {
        this.source = source;
        this.starter = starter;
        this.executor = executor;
    }

    @Override
    public void subscribe(CoreSubscriber<? super T> actual) {
        Relay relay = new Relay(actual);
        actual.onSubscribe(relay);
        starter.execute(Schedulers.onSchedule(relay::subscribe));
    }

    private final class Relay implements CoreSubscriber<T>, Subscription {
        private final CoreSubscriber<? super T> actual;
        private final AtomicLong demand = new AtomicLong();

        /** Starts at one, for the subscription. */
        private final AtomicInteger triggers = new AtomicInteger(1);

        private volatile @Nullable Subscription upstream;
        private volatile boolean isCancelled;

        Relay(CoreSubscriber<? super T> actual) {
            this.actual = actual;
        }

        private void subscribe() {
            if (!isCancelled) {
                source.subscribe(this);
                pass();
            }
        }

        private void schedule(Runnable step) {
            executor.execute(Schedulers.onSchedule(step));
        }

        private void trigger() {
            if (triggers.getAndIncrement() == 0) {
                schedule(this::pass);
            }
        }

        /** Queues again rather than looping, so that a long source does not keep its thread from others. */
        private void pass() {
            int seen = triggers.get();
            Subscription known = upstream;
            if (known != null && demand.get() > 0 && !isCancelled) {
                known.request(demand.getAndSet(0));
            }
            if (triggers.addAndGet(-seen) != 0) {
                schedule(this::pass);
            }
        }

        @Override
        public void request(long count) {
            if (Operators.validate(count)) {
                demand.accumulateAndGet(count, Operators::addCap);
                trigger();
            }
        }

        /** Does not wait for a request, which may be blocked until the source is cancelled. */
        @Override
        public void cancel() {
            isCancelled = true;
            Subscription known = upstream;
            if (known != null) {
                known.cancel();
            }
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            upstream = subscription;
            if (isCancelled) {
                subscription.cancel();
            } else {
                trigger();
            }
        }

        @Override
        public void onNext(T item) {
            actual.onNext(item);
        }

        @Override
        public void onError(Throwable failure) {
            actual.onError(failure);
        }

        @Override
        public void onComplete() {
            actual.onComplete();
        }

        @Override
        public Context currentContext() {
            return actual.currentContext();
        }
    }
}
