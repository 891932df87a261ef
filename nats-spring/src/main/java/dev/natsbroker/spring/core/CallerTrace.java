package dev.natsbroker.spring.core;

import io.micrometer.observation.Observation;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The observation in which an asynchronous call was made, so that its callbacks continue that trace. */
record CallerTrace(Observation caller) {
    static final CallerTrace NONE = new CallerTrace(Observation.NOOP);

    /** @param send the observation of the call itself */
    static CallerTrace of(Observation send) {
        return send.getContextView().getParentObservation() instanceof Observation parent
                ? new CallerTrace(parent)
                : NONE;
    }

    /** The same on the calling thread, for an observation that only records meters, and would have to create its context first. */
    static CallerTrace ofTimed(Observation send) {
        Observation current = send.getObservationRegistry().getCurrentObservation();
        return current == null ? NONE : new CallerTrace(current);
    }

    /** Runs the stages of the future in that trace. */
    @SuppressWarnings({"try", "NullAway"}) // a future can hold null
    <T> void complete(CompletableFuture<T> future, @Nullable T value, @Nullable Throwable failure) {
        try (Observation.Scope _ = caller.isNoop() ? Observation.Scope.NOOP : caller.openScope()) {
            if (failure == null) {
                future.complete(value);
            } else {
                future.completeExceptionally(failure);
            }
        }
    }
}
