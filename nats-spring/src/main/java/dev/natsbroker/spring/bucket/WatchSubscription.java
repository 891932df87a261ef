package dev.natsbroker.spring.bucket;

import dev.natsbroker.spring.client.FreshDispatchers;
import dev.natsbroker.spring.client.ThreadContext;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import io.nats.client.support.Status;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives from one ephemeral push consumer, up to the first gap in its deliveries or heartbeats (ADR-17). Flow control bounds what is in
 * transit and what waits for a slow callback.
 *
 * <p>Design note: the ordered consumer of jnats replaces itself unnoticed and resumes at a bare sequence, also in a stream that was created
 * again.
 *
 * <p>Thread-safe. Messages are handled on the thread of its own dispatcher, or by a {@link PacedInbox}.
 */
final class WatchSubscription {
    private static final Duration HEARTBEAT = Duration.ofSeconds(2);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private final Connection connection;
    private final Consumer<Message> onChange;
    private final Runnable onCurrent;
    private final Runnable onLost;
    private final String inbox;
    private final WatchFlow flow;
    private final @Nullable Dispatcher dispatcher;
    private final @Nullable PacedInbox paced;
    private final CountDownLatch started = new CountDownLatch(1);
    private final AtomicBoolean lost = new AtomicBoolean();
    private volatile @Nullable Future<?> checks;
    private volatile boolean handling;
    /** In real time, in which the server sends its heartbeats. */
    private volatile long heardNanos;

    private long deliveries;

    /**
     * Subscribes, and holds back what arrives until {@link #start}.
     *
     * @param onCurrent called whenever the consumer has nothing more to deliver
     * @param onLost called at most once, after which nothing is delivered; must not block
     */
    WatchSubscription(
            BucketTarget target,
            @Nullable WatchPace pace,
            Consumer<Message> onChange,
            Runnable onCurrent,
            Runnable onLost) {
        this.connection = target.connection();
        this.onChange = onChange;
        this.onCurrent = onCurrent;
        this.onLost = onLost;
        this.inbox = connection.createInbox();
        this.flow = new WatchFlow(target);
        this.paced = pace == null ? null : new PacedInbox(connection, inbox, pace, flow, this::onMessage);
        this.dispatcher = pace == null ? subscribeOnOwnThread() : null;
    }

    private Dispatcher subscribeOnOwnThread() {
        Dispatcher own = FreshDispatchers.create(() -> connection.createDispatcher(message -> {
            started.await();
            ThreadContext.dropInherited();
            flow.arrived(message);
            onMessage(message);
        }));
        own.setPendingLimits(0, 0);
        return own.subscribe(inbox);
    }

    /** Completes the configuration of a consumer that delivers to this subscription. */
    ConsumerConfiguration configure(ConsumerConfiguration.Builder consumer) {
        return consumer.name(NUID.nextGlobal())
                .deliverSubject(inbox)
                .ackPolicy(AckPolicy.None)
                .maxDeliver(1)
                .flowControl(HEARTBEAT)
                .memStorage(true)
                .numReplicas(1)
                .build();
    }

    /** Delivers messages, and expects heartbeats. */
    void start(boolean hasBacklog) {
        heardNanos = System.nanoTime();
        try {
            checks = connection
                    .getOptions()
                    .getScheduledExecutor()
                    .scheduleWithFixedDelay(this::checkHeartbeat, 1, 1, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            throw new IllegalStateException("The connection is closed", e);
        }
        started.countDown();
        if (paced != null) {
            paced.start(hasBacklog);
        }
    }

    private void onMessage(Message message) {
        handling = true;
        ThreadContext context = ThreadContext.beforeCall();
        try {
            Status status = message.getStatus();
            if (status == null) {
                onDelivery(message);
            } else if (status.isFlowControl()) {
                flow.answer(message.getReplyTo());
            } else if (status.isHeartbeat()) {
                onHeartbeat(message.getHeaders());
            }
        } finally {
            heardNanos = System.nanoTime();
            handling = false;
            context.restore();
        }
    }

    private void onDelivery(Message message) {
        deliveries++;
        if (isComplete(message.metaData().consumerSequence())) {
            onChange.accept(message);
            if (message.metaData().pendingCount() == 0) {
                onCurrent.run();
            }
        }
    }

    private void onHeartbeat(@Nullable Headers headers) {
        String delivered = headers == null ? null : headers.getFirst(NatsJetStreamConstants.LAST_CONSUMER_HDR);
        if (headers == null || delivered == null || !isComplete(Long.parseLong(delivered))) {
            return;
        }
        String stalled = headers.getFirst(NatsJetStreamConstants.CONSUMER_STALLED_HDR);
        if (stalled != null) {
            flow.answer(stalled);
        }
    }

    /** Whether all that the consumer has delivered has arrived. */
    private boolean isComplete(long delivered) {
        if (delivered != deliveries) {
            lose();
        }
        return !lost.get();
    }

    /** Heartbeats wait behind a running callback, and a reconnect replaces the subscription anyway. */
    private void checkHeartbeat() {
        if (handling && paced == null) {
            flow.endWindow(); // its end waits behind the callback too
        }
        flow.endSilentWindow();
        if (!handling
                && (paced == null || paced.isEmpty())
                && System.nanoTime() - heardNanos > SILENCE_MAX.toNanos()
                && connection.getStatus() == Connection.Status.CONNECTED) {
            lose();
        }
    }

    private void lose() {
        if (lost.compareAndSet(false, true)) {
            onLost.run();
        }
    }

    /** Unsubscribes, which interrupts a running callback. */
    void close() {
        lost.set(true);
        flow.close();
        Future<?> scheduled = checks;
        if (scheduled != null) {
            scheduled.cancel(false);
        }
        if (paced != null) {
            paced.close();
        } else if (dispatcher != null && dispatcher.isActive()) {
            connection.closeDispatcher(dispatcher);
        }
    }
}
