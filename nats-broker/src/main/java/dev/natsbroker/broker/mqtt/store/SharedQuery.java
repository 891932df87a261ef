package dev.natsbroker.broker.mqtt.store;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A question that a whole fleet may ask at once. Those who ask while a request is open share the next one, so no answer is older than its question.
 * Owned by an event loop.
 */
final class SharedQuery<T> {

    private final Supplier<CompletableFuture<T>> request;
    private @Nullable CompletableFuture<T> next;
    private boolean isOpen;

    SharedQuery(Supplier<CompletableFuture<T>> request) {
        this.request = request;
    }

    CompletableFuture<T> ask() {
        CompletableFuture<T> answer = next == null ? new CompletableFuture<>() : next;
        next = answer;
        sendNext();
        return answer;
    }

    private void sendNext() {
        CompletableFuture<T> answer = next;
        if (isOpen || answer == null) {
            return;
        }
        next = null;
        isOpen = true;
        Stages.onFailure(request.get().thenAccept(answer::complete), answer::completeExceptionally)
                .thenRun(() -> {
                    isOpen = false;
                    sendNext();
                });
    }
}
