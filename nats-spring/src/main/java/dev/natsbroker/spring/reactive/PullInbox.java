package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.SharedDispatcher;
import dev.natsbroker.spring.client.pull.PackReader;
import dev.natsbroker.spring.client.pull.PullRequests;
import dev.natsbroker.spring.client.pull.PullStatus;
import dev.natsbroker.spring.listener.jetstream.source.ConnectionBudget;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Message;
import io.nats.client.PullRequestOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends pull requests on one connection, one at a time, and receives their messages on the shared dispatcher. One thread at a time sends.
 */
final class PullInbox implements ConnectionListener {
    /** How long after a request's expiry, and after a message, the server may stay silent. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** In a cluster, a status can overtake messages whose delivery is still being replicated. */
    private static final Duration LINGER = Duration.ofMillis(50);

    /** For a request that others may be waiting for, because it has a turn, or places that partitions share. */
    private static final Duration TURN_EXPIRY = Duration.ofMillis(100);

    private static final Duration PARTITION_EXPIRY = Duration.ofMillis(10);

    /** How the last request has ended. */
    enum State {
        WAITING,
        COMPLETE,
        /** The consumer may be gone, or have other limits. */
        UNANSWERED,
        /** The connection is closed. */
        CLOSED
    }

    private static final class Request {
        final String replyTo;
        final long maxBytes;
        final AtomicInteger left;

        /** What it still holds of the buffer. A request that only waits for a message has none. */
        final AtomicInteger places;

        final boolean takesMessages;
        final AtomicReference<@Nullable CompletableFuture<@Nullable Void>> turn = new AtomicReference<>();
        volatile boolean isSent;
        volatile long deadlineNanos;
        volatile boolean isUnanswered;
        volatile long receivedBytes;
        volatile boolean wasTooSmall;
        volatile @Nullable Message last;

        Request(String replyTo, int places, long maxBytes) {
            this.replyTo = replyTo;
            this.maxBytes = maxBytes;
            this.left = new AtomicInteger(Math.max(1, places));
            this.places = new AtomicInteger(places);
            this.takesMessages = places > 0;
        }
    }

    private final Connection connection;
    private final PullRequests requests;
    private final PullLimits limits;
    private final PullBuffer buffer;
    private final Executor events;
    private final Consumer<PullStatus> onRejection;
    private final PackReader packs;
    private final String prefix;
    private final Runnable unsubscribe;
    private final CompletableFuture<Boolean> probed = new CompletableFuture<>();
    private final ConnectionBudget budget;
    private volatile Request request = new Request("", 0, 0);
    private PullSize size = PullSize.SHARE;
    private long sent;

    /** @param events runs a task as the sending thread, and then looks at the {@link #state}; must not block */
    PullInbox(
            Connection connection,
            PullRequests requests,
            PullLimits limits,
            PullBuffer buffer,
            Executor events,
            Consumer<PullStatus> onRejection) {
        this.connection = connection;
        this.requests = requests;
        this.limits = limits;
        this.buffer = buffer;
        this.events = events;
        this.onRejection = onRejection;
        this.packs = new PackReader(connection);
        this.budget = ConnectionBudget.of(connection);
        request.left.set(0);
        this.prefix = connection.createInbox() + '.';
        this.unsubscribe = SharedDispatcher.subscribe(connection, prefix + '*', null, this::receive);
        connection.addConnectionListener(this);
        budget.addSource();
    }

    State state() {
        if (connection.getStatus() == Connection.Status.CLOSED) {
            return State.CLOSED;
        }
        if (request.left.get() <= 0) {
            return State.COMPLETE;
        }
        return request.isUnanswered || timeLeft().isNegative() ? State.UNANSWERED : State.WAITING;
    }

    /** In real time, as the server's timer for the request. */
    Duration timeLeft() {
        Request current = request;
        return Duration.ofNanos(
                current.isSent ? current.deadlineNanos - NatsClock.system().nanoTime() : GRACE_NANOS);
    }

    /** How many messages the consumer has, as far as the complete last request tells. At least one if {@link #awaitMessage} is not possible. */
    long available() {
        return Math.max(limits.bytes() == 0 ? 1 : 0, reported());
    }

    private long reported() {
        Message last = request.last;
        if (last == null) {
            return request.wasTooSmall ? 1 : 0;
        }
        // Messages that wait for their redelivery are not counted as pending.
        return last.metaData().deliveredCount() > 1
                ? Long.MAX_VALUE
                : last.metaData().pendingCount();
    }

    /** Whether the next message may be a redelivery, as far as the complete last request tells. */
    boolean mayRedeliver() {
        Message last = request.last;
        if (last == null) {
            return sent == 0 ? limits.hasUnacknowledged() : request.wasTooSmall;
        }
        return last.metaData().deliveredCount() > 1;
    }

    /** The most messages that the next request may ask for. */
    int batchMax() {
        return nextSize() == PullSize.SINGLE ? 1 : limits.batch();
    }

    private PullSize nextSize() {
        Request last = request;
        return last.takesMessages ? size.next(last.receivedBytes, last.wasTooSmall, budget.share()) : size;
    }

    /** Waits until the consumer has a message, without taking it: no message fits into one byte, and the server says so. */
    void awaitMessage() {
        size = nextSize();
        request = new Request(prefix + ++sent, 0, 1);
        send(request, 1, limits.expiry());
    }

    /** @param mayWait whether the request may hold its {@code places} of the buffer while the consumer has no messages */
    void pull(int places, boolean mayWait) {
        size = nextSize();
        long maxBytes = switch (size) {
            case SHARE -> Math.min(limits.bytes(), budget.share());
            case TURN -> Math.min(limits.bytes(), ConnectionBudget.TURN_BYTES);
            case SINGLE -> 0;
        };
        Request next = new Request(prefix + ++sent, places, maxBytes);
        request = next;
        if (size == PullSize.SHARE) {
            send(next, places, mayWait ? limits.expiry() : PARTITION_EXPIRY);
            return;
        }
        CompletableFuture<@Nullable Void> turn = budget.pulls.take();
        next.turn.set(turn);
        if (turn.isDone()) {
            send(next, places, TURN_EXPIRY);
        } else {
            turn.thenRun(() -> events.execute(() -> {
                if (next.turn.get() != null) {
                    send(next, places, TURN_EXPIRY);
                }
            }));
        }
    }

    private void send(Request next, int count, Duration expiry) {
        // Large messages may take long on a slow line.
        Duration patience = next.turn.get() == null ? expiry : limits.expiry();
        next.deadlineNanos = NatsClock.system().nanoTime() + patience.toNanos() + GRACE_NANOS;
        next.isSent = true;
        try {
            requests.sendForPacks(
                    next.replyTo,
                    PullRequestOptions.builder(count)
                            .maxBytes(next.maxBytes)
                            .expiresIn(expiry.compareTo(limits.expiry()) < 0 ? expiry : limits.expiry())
                            .build());
        } catch (IllegalStateException notSent) {
            next.isUnanswered = true;
            changed();
        }
    }

    private void receive(Message message) {
        Request current = request;
        PullStatus status = PullStatus.of(message);
        if (status == null && PackReader.isPack(message)) {
            PackReader.Pack pack = packs.read(message);
            received(current, pack.messages(), pack.chargedBytes());
        } else if (status == null) {
            received(current, List.of(message), message.consumeByteCount());
        } else if (message.getSubject().equals(current.replyTo)) {
            end(current, status);
        } else if (message.getSubject().equals(prefix + 0)) {
            probed.complete(true);
        }
    }

    private void received(Request current, List<Message> messages, long bytes) {
        buffer.add(messages, limits.ackWait());
        current.deadlineNanos =
                Math.max(current.deadlineNanos, NatsClock.system().nanoTime() + GRACE_NANOS);
        current.last = messages.get(messages.size() - 1);
        long all = current.receivedBytes + bytes;
        current.receivedBytes = all;
        // A request that has used up its bytes exactly ends without a status.
        boolean isUsedUp = current.maxBytes > 0 && all >= current.maxBytes;
        settle(current, isUsedUp ? Integer.MAX_VALUE : messages.size());
    }

    private void end(Request ended, PullStatus status) {
        switch (status.kind()) {
            case HEARTBEAT -> {}
            // The status may have overtaken messages, which must still count against the demand.
            case NO_MESSAGES, BATCH_COMPLETED, TOO_FEW_BYTES -> {
                ended.wasTooSmall = status.kind() == PullStatus.Kind.TOO_FEW_BYTES;
                settle(ended, status.unsentMessages() < 0 ? Integer.MAX_VALUE : (int) status.unsentMessages());
            }
            case LEADER_CHANGED, NOT_PINNED -> settle(ended, Integer.MAX_VALUE);
            case NO_RESPONDERS, LIMIT_EXCEEDED, SERVER_SHUTDOWN -> {
                ended.isUnanswered = true;
                changed();
            }
            case CONSUMER_GONE, OTHER_CONFLICT, REJECTED -> onRejection.accept(status);
        }
    }

    /** So many messages of a request have arrived, or will not. */
    private void settle(Request current, int count) {
        int places = current.places.getAndUpdate(before -> Math.max(0, before - count));
        int left = current.left.getAndUpdate(before -> Math.max(0, before - count));
        if (left > 0 && left <= count) {
            endTurn(current);
            changed();
        }
        buffer.release(Math.min(places, count));
    }

    /** Frees what the last request holds for others, although its messages may still arrive. */
    void giveUp() {
        Request current = request;
        endTurn(current);
        buffer.release(current.places.getAndSet(0));
    }

    private void endTurn(Request ended) {
        CompletableFuture<@Nullable Void> turn = ended.turn.getAndSet(null);
        if (turn != null) {
            budget.pulls.end(turn);
        }
    }

    private void changed() {
        events.execute(() -> {});
    }

    @Override
    @Deprecated
    public void connectionEvent(Connection same, Events type) {
        if (type == Events.CLOSED) {
            changed();
        }
    }

    /** Unsubscribes once the messages in transit have arrived, which would otherwise wait for their redelivery. */
    CompletableFuture<?> close() {
        connection.removeConnectionListener(this);
        Runnable end = () -> {
            unsubscribe.run();
            budget.removeSource();
            giveUp();
        };
        Request current = request;
        try {
            if (current.takesMessages
                    && current.isSent
                    && current.left.get() > 0
                    && connection.getStatus() == Connection.Status.CONNECTED) {
                requests.probe(prefix + 0);
                return probed.completeOnTimeout(false, GRACE_NANOS, TimeUnit.NANOSECONDS)
                        .thenRunAsync(
                                end,
                                CompletableFuture.delayedExecutor(
                                        LINGER.toNanos(), TimeUnit.NANOSECONDS, ReactiveThreads.SENDS));
            }
        } catch (IllegalStateException closed) {
            // nothing more arrives
        }
        end.run();
        return CompletableFuture.completedFuture(true);
    }

    /** How many bytes a pull request may ask for. The sizes keep all consumers and listeners of a connection within its budget. */
    private enum PullSize {
        /** A small share, with which the request may wait for messages. */
        SHARE,
        /** More, for a request that waits for its turn, and then expires soon. */
        TURN,
        /** One message of any size, in a turn. */
        SINGLE;

        /**
         * The size of the next request.
         *
         * @param receivedBytes what the request of this size has brought
         * @param wasTooSmall whether it has ended at a message that did not fit
         */
        PullSize next(long receivedBytes, boolean wasTooSmall, long shareBytes) {
            if (wasTooSmall) {
                return this == SHARE || receivedBytes > 0 ? TURN : SINGLE;
            }
            return receivedBytes > shareBytes ? TURN : SHARE;
        }
    }
}
