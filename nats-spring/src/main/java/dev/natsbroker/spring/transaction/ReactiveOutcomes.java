package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.result.Results;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SynchronousSink;

/** Observes the result of a method if that is a {@code Mono}, as advice also sees it for a suspend function. Loads without Reactor. */
final class ReactiveOutcomes {
    private static final boolean REACTOR =
            ClassUtils.isPresent("reactor.core.publisher.Mono", ReactiveOutcomes.class.getClassLoader());

    private ReactiveOutcomes() {}

    /** Returns {@code result}, changed so that it reports its failure. */
    static @Nullable Object onFailure(@Nullable Object result, Consumer<Throwable> callback) {
        return REACTOR && result != null ? Reactor.onFailure(result, callback) : result;
    }

    /** Returns {@code result}, changed so that it reports the outcome of the reactive transaction in which it runs. */
    static @Nullable Object onCompletion(@Nullable Object result, TransactionOutcomes.Callback callback) {
        return REACTOR && result != null ? Reactor.onCompletion(result, callback) : result;
    }

    private record Reactor(TransactionOutcomes.Callback callback) implements TransactionSynchronization {
        static Object onFailure(Object result, Consumer<Throwable> callback) {
            return result instanceof Mono<?> mono ? mono.doOnError(callback) : result;
        }

        static Object onCompletion(Object result, TransactionOutcomes.Callback callback) {
            if (!(result instanceof Mono<?> mono)) {
                return result;
            }
            return TransactionSynchronizationManager.forCurrentTransaction()
                    .filter(TransactionSynchronizationManager::isSynchronizationActive)
                    .doOnNext(transaction -> transaction.registerSynchronization(new Reactor(callback)))
                    .onErrorComplete(NoTransactionException.class)
                    .then(mono)
                    .handle(Reactor::emitOrFail);
        }

        /** Spring would commit after a failed {@code kotlin.Result}. */
        private static void emitOrFail(Object value, SynchronousSink<Object> sink) {
            Throwable failure = Results.failureIn(value);
            if (failure == null) {
                sink.next(value);
            } else {
                sink.error(failure);
            }
        }

        @Override
        public Mono<Void> afterCompletion(int status) {
            return Mono.fromRunnable(() -> callback.completed(status == STATUS_COMMITTED));
        }
    }
}
