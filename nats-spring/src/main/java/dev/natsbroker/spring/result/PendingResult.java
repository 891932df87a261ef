package dev.natsbroker.spring.result;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The unwrapped value of asynchronous work. Cancelling it cancels that work. Thread-safe. */
final class PendingResult extends CompletableFuture<@Nullable Object> {
    private volatile @Nullable CompletionStage<?> awaited;

    private PendingResult() {}

    static PendingResult of(CompletionStage<?> work) {
        PendingResult result = new PendingResult();
        result.follow(work);
        return result;
    }

    /** The list of the values, or null if no element has one. It waits for all even after a failure, so that a retry overlaps with none. */
    static PendingResult ofAll(Collection<?> elements) {
        List<PendingResult> parts = new ArrayList<>();
        for (Object element : elements) {
            PendingResult part = new PendingResult();
            part.accept(element, null);
            parts.add(part);
        }
        return derived(allOf(parts.toArray(PendingResult[]::new)).thenApply(done -> valuesOf(parts)), parts);
    }

    private static @Nullable Object valuesOf(List<PendingResult> parts) {
        List<@Nullable Object> values = new ArrayList<>();
        parts.forEach(part -> values.add(part.join()));
        return values.stream().allMatch(Objects::isNull) ? null : values;
    }

    PendingResult map(Function<@Nullable Object, @Nullable Object> change) {
        return derived(thenApply(change), List.of(this));
    }

    private static PendingResult derived(CompletionStage<?> stage, List<PendingResult> sources) {
        stage.whenComplete((value, failure) -> sources.forEach(source -> source.cancel(true)));
        return of(stage);
    }

    private void follow(CompletionStage<?> work) {
        awaited = work;
        work.whenComplete(this::accept);
        if (isCancelled()) {
            cancelWork();
        }
    }

    private void accept(@Nullable Object value, @Nullable Throwable failure) {
        if (failure != null) {
            completeExceptionally(failure);
        } else if (!isDone()) {
            try {
                Object resolved = Results.resolve(value);
                if (resolved instanceof PendingResult nested) {
                    follow(nested);
                } else {
                    complete(resolved);
                }
            } catch (InterruptedException e) {
                completeExceptionally(e);
                Thread.currentThread().interrupt();
            } catch (Throwable e) {
                completeExceptionally(e);
            }
        }
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean isCancelled = super.cancel(mayInterruptIfRunning);
        if (isCancelled) {
            cancelWork();
        }
        return isCancelled;
    }

    private void cancelWork() {
        CompletionStage<?> work = awaited;
        if (work instanceof CompletableFuture) {
            work.toCompletableFuture().cancel(true); // a minimal stage throws if it is cancelled itself
        } else if (work instanceof Future<?> future) {
            future.cancel(true);
        }
    }
}
