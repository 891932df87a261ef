package dev.natsbroker.spring.core;

import dev.natsbroker.spring.support.OutboundMessage;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import java.time.Duration;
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
 *
 * <p>While many messages are under way, further ones are sent in packs. A pack leaves when it is full, when the line is no longer busy, before
 * the application uses the connection for anything else, and after {@link #LINGER} at the latest.
 */
final class OrderedPublisher {
    private static final Duration TICK = Duration.ofMillis(50);

    private static final Duration LINGER = Duration.ofMillis(1);

    /** With this many messages under way, a further one would wait for them at the server anyway. */
    private static final int BUSY = 128;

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
    private final String replyPrefix;
    private final Executor threads = new ReplyThreads();
    private final Executor nextTick = CompletableFuture.delayedExecutor(TICK.toNanos(), TimeUnit.NANOSECONDS, threads);
    private final Executor afterLinger =
            CompletableFuture.delayedExecutor(LINGER.toNanos(), TimeUnit.NANOSECONDS, threads);
    private final Completions completions = new Completions(threads);
    private final StreamLookup lookup;

    /** Owned by the thread that receives the acknowledgements. */
    private final ReplyTags tags = ReplyTags.random();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition shrunk = lock.newCondition();

    // guarded by lock
    private final PublishQueue queue = new PublishQueue(new Port());
    private final PublishWindow window = new PublishWindow(System.nanoTime());
    private final PackingSender sender;
    private State state = State.NEW;
    private boolean isTicking;

    /** Whether a flush is scheduled, as it is while a pack waits. Read without the lock. */
    private volatile boolean isLingering;

    /** {@code mayPack} requires that other users of the connection call {@link #flush} first. */
    OrderedPublisher(Connection connection, boolean mayPack) {
        this.connection = connection;
        this.inbox = connection.createInbox() + ".";
        this.replyPrefix = inbox + Acknowledged.TOKEN;
        this.sender = new PackingSender(connection, replyPrefix, tags.copy(), mayPack);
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
        update(message.called(), called -> {
            long now = awaitRoom(message, called);
            requireOpen(message);
            queue.add(message, now);
            keepTicking();
        });
        return message.result();
    }

    /** Sends the messages that wait in a pack, so that what the caller sends next does not overtake them. */
    void flush() {
        if (isLingering) {
            update(now -> sender.flush());
        }
    }

    /** Returns the time at which there is room. */
    private long awaitRoom(StreamMessage message, long called) {
        long now = called;
        try {
            while (!queue.hasRoomFor(message, window.size(now))) {
                if (shrunk.awaitNanos(message.deadline() - System.nanoTime()) <= 0) {
                    throw message.notSentInTime(queue.size() + " earlier messages are not acknowledged yet");
                }
                now = System.nanoTime();
            }
            return now;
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
        long number = Acknowledged.numberIn(reply.getSubject(), replyPrefix.length());
        RunAck ack = StreamPublisher.ackIfStored(reply);
        if (ack == null) {
            update(now -> queue.refused(number, subject -> StreamPublisher.refusalOf(connection, reply, subject), now));
        } else {
            List<Acknowledged> all = Acknowledged.by(number, ack, tags);
            update(now -> stored(all, now));
        }
    }

    private void stored(List<Acknowledged> all, long now) {
        for (Acknowledged each : all) {
            queue.stored(each.number(), each.ack(), now);
        }
        // Single messages would fill the client library's outgoing queue, and older versions of nats-server buffer only
        // 10,000.
        if (sender.canPack() && all.size() > 1) {
            window.acknowledged(all.size());
        }
    }

    private void flushOrLinger() {
        if (queue.size() - sender.held() < BUSY) {
            sender.flush();
        } else if (sender.held() > 0 && !isLingering) {
            isLingering = true;
            afterLinger.execute(() -> update(this::endLinger));
        }
        for (PackingSender.Unsent unsent : sender.takeUnsent()) {
            queue.notSent(unsent.number(), unsent.failureFor());
        }
    }

    private void endLinger(long now) {
        sender.flush();
        isLingering = false;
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

    private void update(LongConsumer change) {
        update(System.nanoTime(), change);
    }

    /** Runs {@code change} under the lock, with the time, and then tells the callers whose publishes it has ended. */
    private void update(long now, LongConsumer change) {
        lock.lock();
        try {
            change.accept(now);
            flushOrLinger();
        } finally {
            List<Completions.Group> due = completions.take();
            if (!due.isEmpty()) {
                shrunk.signalAll();
            }
            lock.unlock();
            due.forEach(Completions.Group::start);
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
            if (queue.size() > BUSY) {
                sender.sendSoon(number, message);
            } else {
                sender.send(number, message);
            }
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
            completions.success(message, ack);
        }

        @Override
        public void fail(StreamMessage message, RuntimeException failure) {
            completions.failure(message, failure);
        }
    }
}
