package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.client.SerialTask;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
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
        this.connections = connections;
    }

    /** Subscribers may block, so they never run on the thread that makes the calls. */
    <T> Mono<T> inTurn(Supplier<CompletableFuture<T>> publish) {
        return ReactiveThreads.result(Mono.deferContextual(
                context -> Mono.fromFuture(add(ReactorObservations.withDelivery(context), publish))));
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
}
