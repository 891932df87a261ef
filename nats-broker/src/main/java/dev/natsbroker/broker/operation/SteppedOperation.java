package dev.natsbroker.broker.operation;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An operation in which each state starts one piece of work, whose result is the next state. That is entered in a task of its own, on whichever
 * thread the work has ended.
 *
 * @param <S> its states
 */
public abstract class SteppedOperation<S extends Enum<S> & OperationState<S>> extends Operation<S> {
    private final S failed;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private @Nullable Throwable failure;

    /** @param failed the final state after a failure from which it does not {@link #recover} */
    protected SteppedOperation(
            Operations operations,
            LongSupplier nanoTime,
            String kind,
            String account,
            String stream,
            S first,
            S failed) {
        super(operations, nanoTime, kind, account, stream, first);
        this.failed = failed;
    }

    /** Starts the work of a state that is not final; completes with the next state. The result is ignored once the operation has ended. */
    protected abstract CompletableFuture<S> work(S present);

    /** Completes with the state that follows a failure, and must not fail. Unless it is overridden, it fails the operation. */
    protected CompletableFuture<S> recover(S present, Throwable cause) {
        failure = cause;
        return next(failed);
    }

    /** Completes after the clean-up. */
    public final CompletableFuture<Boolean> result() {
        return result;
    }

    protected final CompletableFuture<S> next(S successor) {
        return CompletableFuture.completedFuture(successor);
    }

    protected final CompletableFuture<S> then(CompletableFuture<?> work, S successor) {
        return work.thenApply(done -> successor);
    }

    @Override
    final void enter(S next) {
        super.enter(next);
        if (!hasEnded()) {
            follow(next(next).thenCompose(this::work));
        } else if (failure == null) {
            result.complete(true);
        } else {
            result.completeExceptionally(failure);
        }
    }

    private void follow(CompletableFuture<S> work) {
        work.whenComplete((successor, thrown) -> operations.owner.execute(() -> {
            if (hasEnded()) {
                return;
            }
            if (thrown == null) {
                moveTo(successor);
            } else {
                Throwable cause = thrown instanceof CompletionException
                        ? Objects.requireNonNullElse(thrown.getCause(), thrown)
                        : thrown;
                noteError(cause);
                follow(recover(state(), cause));
            }
        }));
    }
}
