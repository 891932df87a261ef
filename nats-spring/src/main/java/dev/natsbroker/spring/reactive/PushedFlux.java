package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.core.ReplyThreads;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.scheduler.Schedulers;

/** Adapts sources without back pressure, using a bounded buffer. */
final class PushedFlux {
    private PushedFlux() {}

    /**
     * Creates a flux of the items that {@code begin} pushes. It runs on the subscribing thread, and must not block.
     *
     * <p>The subscriber is signaled on {@code threads}, in order. If it blocked the pushing thread instead, messages would accumulate in the
     * client library, which eventually drops them without notifying the subscriber.
     *
     * @param buffer maximum number of messages buffered for the subscriber
     */
    static <T> Flux<T> create(Consumer<FluxSink<T>> begin, int buffer, String name, Executor threads) {
        // Reactor works off a backlog in one task, which would keep a carrier from all other virtual threads.
        Executor draining = threads instanceof ReplyThreads own ? own.onPlatform() : threads;
        return Flux.<T>create(begin, FluxSink.OverflowStrategy.IGNORE)
                .onBackpressureBuffer(buffer)
                .onErrorMap(Exceptions::isOverflow, e -> new SubscriberOverflowException(name, buffer, e))
                .publishOn(
                        Schedulers.fromExecutor(draining, true),
                        1); // holds one more, possibly one that was already requested
    }
}
