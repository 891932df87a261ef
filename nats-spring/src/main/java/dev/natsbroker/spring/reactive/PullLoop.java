package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.SerialTask;
import dev.natsbroker.spring.client.pull.PullRequests;
import dev.natsbroker.spring.client.pull.PullStatus;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.connection.ReactiveConsumers;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Pulls the messages of one consumer according to a subscriber's demand. It has no thread: each event triggers a {@link #step}, which owns the state.
 *
 * <pre>
 *   looking up the consumer → pulling → unanswered, or connection closed → looking up …
 * </pre>
 */
final class PullLoop implements ReactiveConsumers.Member {
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** After a restart of the server, the application may be about to declare the consumer again. */
    private static final int MISSING_MAX = 20;

    private final NatsConnectionFactory connections;
    private final String stream;
    private final String consumer;
    private final boolean isPartition;
    private final Consumption consumption;
    private final PullBuffer buffer;
    private final Consumer<Throwable> onFailure;

    private final SerialTask steps = new SerialTask(ReactiveThreads.SENDS, this::step);
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
    private final Disposable.Swap lookUp = Disposables.swap();
    private volatile @Nullable PullInbox inbox;
    private CompletableFuture<?> closing = CompletableFuture.completedFuture(true);
    private @Nullable Future<?> timer;
    private long timerNanos;
    private boolean isLookingUp;
    private boolean hasPulled;
    private int missing;

    private record Found(Connection connection, PullLimits limits) {}

    private PullLoop(
            NatsConnectionFactory connections,
            String stream,
            String consumer,
            boolean isPartition,
            Consumption consumption,
            PullBuffer buffer,
            Consumer<Throwable> onFailure) {
        this.connections = connections;
        this.stream = stream;
        this.consumer = consumer;
        this.isPartition = isPartition;
        this.consumption = consumption;
        this.buffer = buffer;
        this.onFailure = onFailure;
    }

    /** Fills the buffer until it is cancelled or fails. */
    static Flux<Void> pull(
            NatsConnectionFactory connections,
            String stream,
            String consumer,
            boolean isPartition,
            Consumption consumption,
            PullBuffer buffer) {
        return Flux.create(sink -> {
            PullLoop loop = new PullLoop(connections, stream, consumer, isPartition, consumption, buffer, failure -> {
                if (!sink.isCancelled()) {
                    sink.error(failure);
                }
            });
            consumption.add(loop);
            buffer.mayRedeliver(loop.steps, isPartition);
            sink.onDispose(loop::dispose);
            loop.steps.trigger();
        });
    }

    private void dispose() {
        consumption.remove(this);
        buffer.mayRedeliver(steps, false);
        lookUp.dispose();
        steps.trigger();
    }

    @Override
    public CompletableFuture<?> pause() {
        return CompletableFuture.supplyAsync(this::release, this::post).thenCompose(released -> released);
    }

    @Override
    public void resume() {
        buffer.proceed();
        steps.trigger();
    }

    private void post(Runnable event) {
        events.add(event);
        steps.trigger();
    }

    private void step() {
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
            event.run();
        }
        PullInbox current = inbox;
        PullInbox.State state = current == null ? PullInbox.State.CLOSED : current.state();
        if (lookUp.isDisposed() || consumption.isPaused()) {
            release();
        } else if (current != null && state == PullInbox.State.COMPLETE) {
            pullFrom(current);
        } else if (current != null && state == PullInbox.State.WAITING) {
            watch(current);
        } else if (!isLookingUp) {
            buffer.stopWaiting(steps);
            if (current != null) {
                current.giveUp();
            }
            lookUp(); // the inbox stays meanwhile, since its messages may only be delayed
        }
    }

    /** A partition reserves places only for messages that it has, so that an empty one takes none from the others. */
    private void pullFrom(PullInbox current) {
        if (isPartition && !current.mayRedeliver()) {
            buffer.mayRedeliver(steps, false);
        }
        long wanted = isPartition ? current.available() : Long.MAX_VALUE;
        if (wanted == 0) {
            buffer.stopWaiting(steps);
            current.awaitMessage();
        } else {
            int places = buffer.reserve(steps, Math.min(wanted, current.batchMax()), isPartition);
            if (places == 0) {
                return;
            }
            current.pull(places, !isPartition);
        }
        watch(current);
    }

    private void watch(PullInbox waiting) {
        Duration left = waiting.timeLeft();
        long due = NatsClock.system().nanoTime() + left.toNanos();
        if (timer == null || timerNanos - due > PAUSE.toNanos()) {
            cancelTimer();
            timerNanos = due;
            timer = NatsClock.system().schedule(() -> post(this::cancelTimer), left, Runnable::run);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private CompletableFuture<?> release() {
        closeInbox();
        cancelTimer();
        return closing.thenRun(buffer::giveBack);
    }

    private void closeInbox() {
        PullInbox current = inbox;
        inbox = null;
        buffer.stopWaiting(steps);
        if (current != null) {
            closing = CompletableFuture.allOf(closing, current.close().thenRun(buffer::inboxClosed));
        }
    }

    private void lookUp() {
        isLookingUp = true;
        Mono<Found> found = new Outages(connections).request(() -> {
            Connection connection = connections.getConnection();
            return new Found(
                    connection, PullLimits.lookUp(connection, connections.getJetStreamOptions(), stream, consumer));
        });
        lookUp.replace((hasPulled
                        ? ReactiveThreads.after(connections.getClock(), PAUSE).then(found)
                        : found)
                .doOnError(failure -> post(() -> notFound(failure)))
                .onErrorComplete() // a disposed subscriber would log the failure
                .subscribe(result -> post(() -> found(result))));
    }

    private void found(Found found) {
        closeInbox();
        isLookingUp = false;
        if (!buffer.tryOpenInbox()) {
            return;
        }
        PullRequests requests = new PullRequests(found.connection, connections.getJetStreamOptions(), stream, consumer);
        try {
            inbox = new PullInbox(found.connection, requests, found.limits, buffer, this::post, this::rejected);
            consumption.started(found.limits);
        } catch (IllegalStateException closed) {
            buffer.inboxClosed(); // the next look-up tells whether another connection follows
        }
        hasPulled = true;
        missing = 0;
    }

    private void notFound(Throwable failure) {
        boolean isMissing = Outages.isMissing(failure);
        boolean isOutage = Outages.isUnanswered(failure) && connections.getStatus() == Connection.Status.CONNECTED;
        if (consumption.isPaused() || (hasPulled && (isOutage || (isMissing && ++missing < MISSING_MAX)))) {
            isLookingUp = false;
        } else {
            onFailure.accept(failure);
        }
    }

    private void rejected(PullStatus status) {
        onFailure.accept(new JetStreamException(PullLimits.failure(stream, consumer, status.toString()), 0, null));
    }
}
