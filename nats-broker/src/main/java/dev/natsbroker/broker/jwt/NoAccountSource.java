package dev.natsbroker.broker.jwt;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Stands for the resolver {@code MEMORY}, which knows no accounts but those of the configuration. */
final class NoAccountSource implements AccountSource {
    @Override
    public CompletableFuture<String> find(String account) {
        return CompletableFuture.completedFuture("");
    }

    @Override
    public CompletableFuture<?> open(@Nullable String systemAccount) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean hasAll() {
        return true;
    }
}
