package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.FreshDispatchers;
import dev.natsbroker.spring.client.QueueGroups;
import dev.natsbroker.spring.core.SubscriptionPermission;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscriptions of one run of a core listener, all on one dispatcher, and so on one receiving thread. Opened and closed under
 * the container's lock.
 */
final class CoreSubscription {
    private static final Logger log = LoggerFactory.getLogger(CoreSubscription.class);
    private static final Duration POLL = Duration.ofMillis(1);

    private final String listenerId;
    private final Connection connection;
    private final CoreListenerOptions options;
    private final NatsClock clock;
    private final Dispatcher dispatcher;
    private final List<SubscriptionPermission> permissions;
    private @Nullable CompletableFuture<Boolean> draining;
    /** Written by the receiving thread only. */
    private long droppedReported;

    CoreSubscription(String listenerId, Connection connection, CoreListenerOptions options, NatsClock clock) {
        this.clock = clock;
        this.listenerId = listenerId;
        this.connection = connection;
        this.options = options;
        this.permissions = options.subjects().stream()
                .map(pattern -> SubscriptionPermission.of(connection, pattern.subject(), options.queue()))
                .toList();
        this.dispatcher = FreshDispatchers.create(connection::createDispatcher);
        dispatcher.setPendingLimits(options.pendingMessagesMax(), options.pendingBytesMax());
    }

    void open(BiConsumer<Message, SubjectPattern> receiver) {
        for (SubjectPattern pattern : options.subjects()) {
            String queue = options.queue();
            if (queue == null) {
                dispatcher.subscribe(pattern.subject(), message -> receiver.accept(message, pattern));
            } else {
                dispatcher.subscribe(
                        pattern.subject(),
                        QueueGroups.forClient(connection, queue),
                        message -> receiver.accept(message, pattern));
            }
        }
    }

    /** Logs messages that the client library has dropped since the last check; called on the receiving thread. */
    void checkDropped() {
        long dropped = dispatcher.getDroppedCount();
        if (dropped != droppedReported) {
            log.warn(
                    "Listener '{}' is too slow: {} messages were dropped because {} messages or {} bytes waited; make it"
                            + " faster, raise its concurrency, or raise pendingMessages and pendingBytes",
                    listenerId,
                    dropped - droppedReported,
                    options.pendingMessagesMax(),
                    options.pendingBytesMax());
            droppedReported = dropped;
        }
    }

    /** Describes a subscription that the server has denied; null if there is none. */
    @Nullable
    String denial() {
        for (SubscriptionPermission permission : permissions) {
            String denial = permission.denial();
            if (denial != null) {
                return denial;
            }
        }
        return null;
    }

    long dropped() {
        return dispatcher.getDroppedCount();
    }

    long pending() {
        return Math.max(0, dispatcher.getPendingMessageCount());
    }

    /** Unsubscribes; messages already received are still processed. Does not wait for an unavailable server. */
    void beginDrain() {
        if (draining != null || !dispatcher.isActive()) {
            return;
        }
        if (isConnected()) {
            draining = drainWithServer();
        } else if (dispatcher.getPendingMessageCount() <= 0) {
            draining = unsubscribeHere();
        } else {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            draining = done;
            clock.execute("nats-drain-" + listenerId, () -> drainLater(done));
        }
    }

    private boolean isConnected() {
        return connection.getStatus() == Connection.Status.CONNECTED;
    }

    private CompletableFuture<Boolean> drainWithServer() {
        try {
            Duration limit = options.shutdownTimeout();
            return RoundTrips.inTurn(connection, limit, () -> dispatcher.drain(limit));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            log.debug("Listener '{}' has no connection to unsubscribe on", listenerId, e);
        }
        return CompletableFuture.completedFuture(false);
    }

    /** Unsubscribes locally, so that the client library does not resubscribe after a reconnect. It would discard the pending messages. */
    private CompletableFuture<Boolean> unsubscribeHere() {
        try {
            options.subjects().forEach(pattern -> dispatcher.unsubscribe(pattern.subject()));
        } catch (IllegalStateException e) {
            log.debug("Listener '{}' has no connection to unsubscribe on", listenerId, e);
        }
        return CompletableFuture.completedFuture(true);
    }

    private void drainLater(CompletableFuture<Boolean> done) {
        awaitNothingPending(options.shutdownTimeout(), () -> !isConnected());
        CompletableFuture<Boolean> drained = isConnected() ? drainWithServer() : unsubscribeHere();
        drained.whenComplete((value, failure) -> done.complete(failure == null && value));
    }

    /** Unsubscribes and waits until the receiving thread has dispatched all received messages; returns whether it did so in time. */
    boolean drain(Duration limit) {
        if (!isConnected()) {
            // Nothing more can arrive, and the client library would wait for the server first.
            return awaitNothingPending(limit, () -> true);
        }
        beginDrain();
        CompletableFuture<Boolean> drained = draining;
        try {
            return drained == null || (clock.awaitDone(clock.deadlineAfter(limit), drained) && drained.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            return false;
        }
    }

    private boolean awaitNothingPending(Duration limit, BooleanSupplier goOn) {
        long deadline = clock.deadlineAfter(limit);
        try {
            while (dispatcher.getPendingMessageCount() > 0 && goOn.getAsBoolean()) {
                if (clock.hasPassed(deadline)) {
                    return false;
                }
                clock.sleep(POLL);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Stops the receiving thread, interrupting it if it is still running a handler. */
    void close() {
        Dispatchers.close(connection, dispatcher);
    }
}
