package dev.natsbroker.spring.client;

import dev.natsbroker.spring.FreshThreads;
import io.nats.client.Dispatcher;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Creates the dispatchers that call the application. jnats starts their threads from the creating one, whose thread-local values they inherit. */
public final class FreshDispatchers {
    private FreshDispatchers() {}

    /** Runs {@code creation} on a thread that has nothing to pass on, and waits for it. */
    public static Dispatcher create(Supplier<Dispatcher> creation) {
        try {
            return CompletableFuture.supplyAsync(
                            creation,
                            task -> FreshThreads.unstarted(Thread.ofPlatform().name("nats-subscribe"), task)
                                    .start())
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
