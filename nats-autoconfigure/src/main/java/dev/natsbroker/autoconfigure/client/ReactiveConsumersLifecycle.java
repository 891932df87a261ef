package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.core.connection.ReactiveConsumers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.SmartLifecycle;

/** Stops the reactive consumers while all that their deliveries need is still running. */
final class ReactiveConsumersLifecycle implements SmartLifecycle {
    /** After the web server and the responders, because a request in progress may be waiting for messages. */
    private static final int PHASE = RespondersLifecycle.PHASE - 1;

    private final List<ReactiveConsumers> consumers;
    private final Duration timeout;
    private volatile boolean isRunning;

    ReactiveConsumersLifecycle(NatsConnections connections, Duration timeout) {
        this.consumers = connections.getAll().stream()
                .filter(DefaultNatsConnectionFactory.class::isInstance)
                .map(each -> ((DefaultNatsConnectionFactory) each).reactiveConsumers())
                .toList();
        this.timeout = timeout;
    }

    @Override
    public void start() {
        isRunning = true;
        consumers.forEach(ReactiveConsumers::start);
    }

    @Override
    public void stop() {
        stopAll().join();
    }

    @Override
    public void stop(Runnable callback) {
        stopAll().thenRun(callback);
    }

    private CompletableFuture<?> stopAll() {
        isRunning = false;
        return CompletableFuture.allOf(
                consumers.stream().map(each -> each.stop(timeout)).toArray(CompletableFuture[]::new));
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
