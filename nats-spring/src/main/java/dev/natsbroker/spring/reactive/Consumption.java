package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.core.ConnectionStoppedException;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.connection.ReactiveConsumers;
import dev.natsbroker.spring.observation.ProcessObservations;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.micrometer.observation.Observation;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/** One subscription to {@code consume}: observes its deliveries, lets the shutdown wait for them, and reports a failure. Thread-safe. */
final class Consumption implements ReactiveConsumers.Member {
    /** How soon it notices that a delivery has expired, or was acknowledged through the client library's message. */
    private static final Duration SWEEP = Duration.ofMillis(100);

    private final NatsConnectionFactory connections;
    private final ProcessObservations observations;
    private final ReactiveConsumers all;
    private final String stream;
    private final String consumer;
    private final Set<ReactiveConsumers.Member> loops = ConcurrentHashMap.newKeySet();
    private final Set<DeliveryInProgress> earlier = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isSweepDue = new AtomicBoolean();
    private volatile @Nullable PullBuffer buffer;
    private volatile @Nullable CompletableFuture<Boolean> idle;
    private volatile boolean isAbandoned;
    private volatile boolean isShutDown;
    private volatile boolean isDurable;

    /** Whether the flux has ended, and has returned what it had pulled. Its deliveries may still be in progress. */
    private volatile boolean hasEnded;

    /** The latest delivery. Most have ended before the next begins, and never need to be added to {@link #earlier}. */
    private volatile @Nullable DeliveryInProgress latest;

    Consumption(NatsConnectionFactory connections, ProcessObservations observations, String stream, String consumer) {
        this.connections = connections;
        this.observations = observations;
        this.all = connections instanceof DefaultNatsConnectionFactory own
                ? own.reactiveConsumers()
                : new ReactiveConsumers();
        this.stream = stream;
        this.consumer = consumer;
    }

    /** @param pulls fills a buffer while it is subscribed to */
    <T> Flux<ReactiveDelivery<T>> deliver(
            Function<PullBuffer, Flux<Void>> pulls, PayloadConverters converters, Type type) {
        all.add(this);
        Flux<ReactiveDelivery<T>> deliveries = Flux.<Pulled>create(sink -> pullInto(sink, pulls))
                .doOnDiscard(Pulled.class, Pulled::giveBack)
                .doOnError(this::failed)
                .doOnCancel(this::cancelled)
                .map(pulled -> new ReactiveDelivery<>(begin(pulled), converters, type));
        return new ScopedDeliveries<>(deliveries);
    }

    /**
     * Starts after the cancelled subscriptions to the same consumer have closed. Otherwise, their open requests would pass a message from one to
     * the next, and use up its deliveries.
     */
    private void pullInto(FluxSink<Pulled> sink, Function<PullBuffer, Flux<Void>> pulls) {
        PullBuffer created = new PullBuffer(sink, this::isPaused, NatsClock.system()::nanoTime);
        buffer = created;
        Disposable pulling = Mono.fromFuture(all.whenClosed(name()), true)
                .thenMany(pulls.apply(created))
                .subscribe(null, created::fail);
        sink.onDispose(() -> {
            CompletableFuture<?> closed = created.close();
            all.closing(name(), closed);
            pulling.dispose();
            closed.thenRun(() -> {
                hasEnded = true;
                leaveIfIdle();
            });
        });
        sink.onRequest(created::request);
    }

    private void failed(Throwable failure) {
        if (!isShutDown && !(failure instanceof ConnectionStoppedException)) {
            all.failed(name(), String.valueOf(failure.getMessage()));
        }
    }

    private String name() {
        return stream + '/' + consumer;
    }

    void add(ReactiveConsumers.Member loop) {
        loops.add(loop);
    }

    void remove(ReactiveConsumers.Member loop) {
        loops.remove(loop);
    }

    void started(PullLimits limits) {
        isDurable = !limits.isTemporary();
        if (!isAbandoned) {
            all.recovered(name());
        }
    }

    private DeliveryInProgress begin(Pulled pulled) {
        Observation observation = isDurable
                ? observations.start(connections.getName(), consumer, stream, pulled.message())
                : observations.startTemporary(connections.getName(), consumer, stream, pulled.message());
        DeliveryInProgress delivery = new DeliveryInProgress(pulled, observation, this::ended);
        DeliveryInProgress previous = latest;
        if (previous != null && !previous.hasEnded()) {
            earlier.add(previous);
        }
        latest = delivery;
        sweepSoon();
        return delivery;
    }

    private Stream<DeliveryInProgress> inProgress() {
        return Stream.concat(Stream.ofNullable(latest), earlier.stream()).filter(each -> !each.hasEnded());
    }

    private boolean isIdle() {
        return inProgress().findAny().isEmpty();
    }

    private void ended(DeliveryInProgress delivery) {
        if (delivery != latest) {
            earlier.remove(delivery);
        }
        if (isAbandoned && delivery.isAnswered() && isIdle()) {
            all.recovered(name()); // as after take(n)
        }
    }

    /** An error in the subscriber's operators arrives here only as a cancellation. */
    private void cancelled() {
        isAbandoned = true;
        inProgress()
                .filter(DeliveryInProgress::awaitsAnswer)
                .max(Comparator.comparing(DeliveryInProgress::hasFailed))
                .ifPresent(delivery -> {
                    all.failed(name(), "The subscriber has ended without acknowledging " + delivery);
                    if (isIdle()) {
                        all.recovered(name());
                    }
                });
    }

    private void sweepSoon() {
        if (!isSweepDue.get() && isSweepDue.compareAndSet(false, true)) {
            NatsClock.system().schedule(this::sweep, SWEEP, ReactiveThreads.SUBSCRIBERS);
        }
    }

    private void sweep() {
        isSweepDue.set(false);
        inProgress().forEach(DeliveryInProgress::endIfOver);
        earlier.removeIf(DeliveryInProgress::hasEnded);
        CompletableFuture<Boolean> awaited = idle;
        if (awaited != null && !awaitsDelivery()) {
            awaited.complete(true);
        }
        leaveIfIdle();
        if (!isIdle()) {
            sweepSoon();
        }
    }

    /** A delivery whose failure has ended the subscriber will not be answered. */
    private boolean awaitsDelivery() {
        return inProgress().anyMatch(delivery -> !(isAbandoned && delivery.hasFailed()));
    }

    private void leaveIfIdle() {
        if (hasEnded && !awaitsDelivery()) {
            all.remove(this);
        }
    }

    boolean isPaused() {
        return idle != null;
    }

    @Override
    public CompletableFuture<?> pause() {
        CompletableFuture<Boolean> awaited = new CompletableFuture<>();
        idle = awaited;
        sweepSoon();
        PullBuffer present = buffer;
        CompletableFuture<?> returned =
                present == null ? CompletableFuture.completedFuture(true) : present.whenClosing();
        return CompletableFuture.allOf(
                        Stream.concat(Stream.of(returned), loops.stream().map(ReactiveConsumers.Member::pause))
                                .toArray(CompletableFuture[]::new))
                .thenCompose(released -> awaited);
    }

    @Override
    public void resume() {
        idle = null;
        loops.forEach(ReactiveConsumers.Member::resume);
    }

    /** A completion would look like the end of the data. */
    @Override
    public void close() {
        isShutDown = true;
        PullBuffer present = buffer;
        if (present != null) {
            present.fail(new ConnectionStoppedException(
                    PullLimits.failure(
                            stream,
                            consumer,
                            "the application has shut down; unacknowledged messages will be redelivered"),
                    null));
        }
    }
}
