package dev.natsbroker.spring.core;

import dev.natsbroker.spring.client.KeyChain;
import io.nats.client.api.PublishAck;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The future of an asynchronous publish. A failure holds up the later messages of its key until the application has seen it, so the future
 * notes when somebody asks for its result or attaches an action.
 */
final class PublishFuture extends CompletableFuture<PublishAck> {
    private volatile boolean isWatched;
    private volatile @Nullable KeyChain broken;

    /** Dependent actions see a {@link CompletionException}, as they do for the other futures of the templates. */
    void fail(RuntimeException failure, @Nullable KeyChain chain) {
        broken = chain;
        if (isWatched || getNumberOfDependents() > 0) {
            watch();
        }
        completeExceptionally(new CompletionException(failure));
    }

    private void watch() {
        isWatched = true;
        KeyChain chain = broken;
        if (chain != null) {
            chain.notice();
        }
    }

    /** Every dependent stage is made by this. */
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        watch();
        return new CompletableFuture<>();
    }

    @Override
    public PublishAck get() throws InterruptedException, ExecutionException {
        watch();
        return super.get();
    }

    @Override
    public PublishAck get(long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        watch();
        return super.get(timeout, unit);
    }

    @Override
    public PublishAck join() {
        watch();
        return super.join();
    }

    @Override
    public boolean isCompletedExceptionally() {
        boolean hasFailed = super.isCompletedExceptionally();
        if (hasFailed) {
            watch();
        }
        return hasFailed;
    }
}
