package dev.natsbroker.broker.mqtt.store;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/** Shorthands for the futures of MQTT, which complete on the event loop that has created them. */
public final class Stages {

    private static final CompletableFuture<Void> DONE = CompletableFuture.allOf();

    private Stages() {}

    /** A future that has completed. */
    public static CompletableFuture<Void> done() {
        return DONE;
    }

    /** Runs a step for each element, one after the other, up to the first failure. */
    public static <T> CompletableFuture<Void> forEach(
            Collection<T> elements, Function<T, CompletableFuture<Void>> step) {
        CompletableFuture<Void> all = DONE;
        for (T element : List.copyOf(elements)) {
            all = all.thenCompose(previous -> step.apply(element));
        }
        return all;
    }

    /** Passes a failure to {@code handler}; the result completes normally in any case. */
    public static CompletableFuture<Void> onFailure(CompletableFuture<?> stage, Consumer<Throwable> handler) {
        return stage.handle((result, failure) -> {
            if (failure != null) {
                handler.accept(cause(failure));
            }
            return null;
        });
    }

    /** The exception that has failed a future. */
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
    }
}
