package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.core.NatsConnectionFactory;
import io.nats.client.api.PublishAck;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Makes calls of {@code publishAsync} one after the other, in the order of their subscriptions. They can block, for the connection or for room,
 * so they run on the bounded elastic scheduler. Thread-safe.
 */
final class PublishCalls {
    private record Call(Supplier<CompletableFuture<PublishAck>> publish, CompletableFuture<PublishAck> result) {}

    private final NatsConnectionFactory connections;
    private final Queue<Call> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isCalling = new AtomicBoolean();

    PublishCalls(NatsConnectionFactory connections) {
        this.connections = connections;
    }

    /** Subscribers may block, so they never run on the thread that makes the calls. */
    Mono<PublishAck> inTurn(Supplier<CompletableFuture<PublishAck>> publish) {
        return Mono.deferContextual(context -> Mono.fromFuture(add(() -> ReactorObservations.within(context, publish))))
                .publishOn(Schedulers.boundedElastic());
    }

    private CompletableFuture<PublishAck> add(Supplier<CompletableFuture<PublishAck>> publish) {
        Call call = new Call(publish, new CompletableFuture<>());
        waiting.add(call);
        if (isCalling.compareAndSet(false, true)) {
            try {
                Schedulers.boundedElastic().schedule(this::callAll);
            } catch (RejectedExecutionException e) {
                isCalling.set(false);
                failWaiting(e);
            }
        }
        return call.result();
    }

    private void callAll() {
        do {
            for (Call call = waiting.poll(); call != null; call = waiting.poll()) {
                if (!call.result().isCancelled()) {
                    make(call);
                }
            }
            isCalling.set(false);
        } while (!waiting.isEmpty() && isCalling.compareAndSet(false, true));
    }

    private void make(Call call) {
        CompletableFuture<PublishAck> outcome;
        try {
            outcome = call.publish().get();
        } catch (RuntimeException | Error e) {
            call.result().completeExceptionally(e);
            return;
        }
        boolean hasNoConnection = outcome.isCompletedExceptionally() && connections.getConnectionIfPresent() == null;
        outcome.whenComplete((ack, failure) -> {
            if (failure == null) {
                call.result().complete(ack);
                return;
            }
            call.result().completeExceptionally(failure);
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
