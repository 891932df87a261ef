package dev.natsbroker.broker.jwt;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The source of the {@code MEMORY} resolver, which knows only the accounts in the configuration. */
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
