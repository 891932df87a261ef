package dev.natsbroker.spring.core;

import dev.natsbroker.spring.support.OutboundMessage;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;

/**
 * The asynchronous publishes of one connection: runs a {@link PublishQueue} with one subscription for all acknowledgements, and one timer that
 * runs while anything is pending. Thread-safe; the lock also makes the order of the calls that of the messages on the wire.
 */
final class OrderedPublisher {
    private static final Duration TICK = Duration.ofMillis(50);

    /** Short, because a dependent action may itself be what closes the application. */
    private static final Duration CALLBACKS_LIMIT = Duration.ofSeconds(1);

    private enum State {
        /** Has no subscription yet. */
        NEW,
        OPEN,
        CLOSED
    }

    private final Connection connection;
    private final String inbox;
    private final Executor threads = new ReplyThreads();
    private final Executor nextTick = CompletableFuture.delayedExecutor(TICK.toNanos(), TimeUnit.NANOSECONDS, threads);
    private final Completions completions = new Completions(threads);
    private final StreamLookup lookup;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition shrunk = lock.newCondition();

    // guarded by lock
    private final PublishQueue queue = new PublishQueue(new Port());
    /** Completions that wait for the lock to be released, since the application's executor may run them at once. */
    private List<Runnable> outcomes = new ArrayList<>();

    private State state = State.NEW;
    private boolean isTicking;

    OrderedPublisher(Connection connection) {
        this.connection = connection;
        this.inbox = connection.createInbox() + ".";
        this.lookup = new StreamLookup(connection, threads);
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isFor(Connection other) {
        return connection == other;
    }

    /**
     * Blocks while the queue is full, at most for the message's timeout.
     *
     * @throws dev.natsbroker.spring.NatsException if the message is not accepted
     */
    CompletableFuture<PublishAck> publish(StreamMessage message) {
        OutboundMessage.requireFits(connection, message.subject(), message.headers(), message.body());
        update(ignored -> {
            awaitRoom(message);
            requireOpen(message);
            queue.add(message, System.nanoTime());
            keepTicking();
        });
        return message.result();
    }

    private void awaitRoom(StreamMessage message) {
        try {
            while (!queue.hasRoomFor(message)) {
                if (shrunk.awaitNanos(message.deadline() - System.nanoTime()) <= 0) {
                    throw message.notSentInTime(queue.size() + " earlier messages are not acknowledged yet");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsTimeoutException("Message to '" + message.subject() + "' was not sent: interrupted", e);
        }
    }

    private void requireOpen(StreamMessage message) {
        try {
            if (state == State.CLOSED || connection.getStatus() == Status.CLOSED) {
                throw new IllegalStateException("the application has stopped publishing");
            }
            long buffer = connection.getOptions().getReconnectBufferSize();
            if (connection.getStatus() != Status.CONNECTED && buffer >= 0 && queue.bytes() + message.size() >= buffer) {
                throw new IllegalStateException("the reconnect buffer of " + buffer + " bytes is full");
            }
            if (state == State.NEW) {
                connection.createDispatcher(this::answered).subscribe(inbox + "*");
                state = State.OPEN;
            }
        } catch (IllegalStateException e) {
            throw Requests.notSent(connection, message.subject(), e);
        }
    }

    private void answered(Message reply) {
        long number = Long.parseLong(
                reply.getSubject(), inbox.length(), reply.getSubject().length(), 10);
        PublishAck ack = StreamPublisher.ackIfStored(reply);
        update(now -> {
            if (ack != null) {
                queue.stored(number, ack, now);
            } else {
                queue.refused(number, subject -> StreamPublisher.refusalOf(connection, reply, subject), now);
            }
        });
    }

    private void keepTicking() {
        if (!isTicking && queue.size() > 0) {
            isTicking = true;
            nextTick.execute(() -> update(this::tick));
        }
    }

    private void tick(long now) {
        isTicking = false;
        keepTicking();
        if (connection.getStatus() == Status.CLOSED) {
            queue.abandon();
        } else {
            queue.advance(now);
        }
    }

    /** Waits until all publishes have their outcome, at most for {@code limit}, and accepts no more. Fails the rest, and returns their number. */
    int close(Duration limit) throws InterruptedException {
        int abandoned;
        lock.lock();
        try {
            long left = limit.toNanos();
            while (queue.size() > 0 && left > 0) {
                left = shrunk.awaitNanos(left);
            }
            abandoned = queue.size();
        } finally {
            state = State.CLOSED;
            lock.unlock();
            update(now -> queue.abandon());
        }
        completions.awaitAll(limit.compareTo(CALLBACKS_LIMIT) < 0 ? limit : CALLBACKS_LIMIT);
        return abandoned;
    }

    /** Runs {@code change} under the lock, with the time, and then tells the callers whose publishes it has ended. */
    private void update(LongConsumer change) {
        List<Runnable> due = List.of();
        lock.lock();
        try {
            change.accept(System.nanoTime());
        } finally {
            if (!outcomes.isEmpty()) {
                due = outcomes;
                outcomes = new ArrayList<>();
                shrunk.signalAll();
            }
            lock.unlock();
            due.forEach(Runnable::run);
        }
    }

    private final class Port implements PublishQueue.Port {
        @Override
        public boolean isConnected() {
            return connection.getStatus() == Status.CONNECTED;
        }

        @Override
        public boolean isClustered() {
            return LeaderWait.isClustered(connection);
        }

        @Override
        public void send(long number, StreamMessage message) {
            Requests.publish(connection, message.subject(), inbox + number, message.headers(), message.body());
        }

        @Override
        public void lookUp(Destination destination) {
            lookup.streamOf(destination.subject())
                    .thenAcceptAsync(
                            answer -> update(
                                    now -> queue.resolved(destination, answer.knowledge(), answer.stream(), now)),
                            threads);
        }

        @Override
        public void succeed(StreamMessage message, PublishAck ack) {
            outcomes.add(completions.success(message, ack));
        }

        @Override
        public void fail(StreamMessage message, RuntimeException failure) {
            outcomes.add(completions.failure(message, failure));
        }
    }
}
