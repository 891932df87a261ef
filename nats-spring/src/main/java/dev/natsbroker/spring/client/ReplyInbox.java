package dev.natsbroker.spring.client;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.wire.Ascii;
import dev.natsbroker.spring.client.wire.ReplyReceiver;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.Options;
import io.nats.client.StatisticsCollector;
import io.nats.client.impl.Headers;
import io.nats.client.support.Status;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The open asynchronous requests of one connection, and the subscription for their replies. A request ends as one of jnats does, and counts in the
 * same statistics. Thread-safe.
 *
 * <p>Design note: jnats writes each of its own requests to the socket by itself. These are ordinary publishes, so those that wait share one write.
 * Their replies come straight from the inbound filter, unless the application has a data port without it.
 */
public final class ReplyInbox implements ReplyReceiver {
    private static final Map<Connection, ReplyInbox> ALL = new ConcurrentHashMap<>();
    private static final NatsClock CLOCK = NatsClock.system();
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Executor AT_NEXT_CHECK =
            CompletableFuture.delayedExecutor(CHECK_NANOS, TimeUnit.NANOSECONDS, Runnable::run);

    /** A request gets a timer only when its timeout is this near. Most have their reply before. */
    private static final long NEAR_NANOS = 2 * CHECK_NANOS;

    private final Connection connection;
    private final StatisticsCollector statistics;
    private final AtomicBoolean needsPing;
    private final String prefix;
    private final String wildcard;
    private final NUID tokens = new NUID();
    private final Map<String, OpenRequest> open = new ConcurrentHashMap<>();
    private final AtomicBoolean isCheckDue = new AtomicBoolean();

    /** Keeps all requests behind the subscription. */
    private final Lock subscribing = new ReentrantLock();

    private volatile @Nullable Dispatcher dispatcher;

    /** jnats shows it only in a message, so the first replies come through the dispatcher. */
    private volatile byte @Nullable [] sid;

    private ReplyInbox(Connection connection, StatisticsCollector statistics, AtomicBoolean needsPing) {
        this.connection = connection;
        this.needsPing = needsPing;
        this.statistics = statistics;
        this.prefix = connection.createInbox() + ".";
        this.wildcard = prefix + "*";
    }

    /** Gives a new connection of the starter an inbox, which subscribes at the first request, and is forgotten when the connection closes. */
    public static void addTo(Connection connection) {
        AtomicBoolean needsPing = PingNeed.of(connection);
        if (needsPing != null
                && !needsRequestsOfJnats(connection.getOptions())
                && connection.getStatistics() instanceof StatisticsCollector statistics) {
            ReplyInbox inbox = new ReplyInbox(connection, statistics, needsPing);
            ALL.put(connection, inbox);
            connection.addConnectionListener((same, event) -> inbox.endIfClosed());
            inbox.endIfClosed();
        }
    }

    /**
     * The first options apply only to what jnats does itself, and a tracing agent would take ours for publishes. An application's executor may have
     * no thread left for a further dispatcher.
     */
    private static boolean needsRequestsOfJnats(Options options) {
        return options.isOldRequestStyle()
                || options.isTrackAdvancedStats()
                || options.getReadListener() != null
                || AgentTrace.HAS_AGENT
                || !options.executorIsInternal();
    }

    /**
     * As {@link Connection#requestWithTimeout}, to which it leaves a connection without an inbox, with a {@linkplain RequestTimeouts#limit limit}.
     * Dependent actions may run on the reader thread, and must not block.
     */
    public static CompletableFuture<Message> request(
            Connection connection, String subject, @Nullable Headers headers, byte[] body, Duration timeout) {
        ReplyInbox inbox = of(connection);
        return inbox != null && inbox.subscribe()
                ? inbox.send(subject, headers, body, timeout)
                : requestThroughJnats(connection, subject, headers, body, timeout);
    }

    /** The same with dependent actions that never run on the reader thread. */
    public static CompletableFuture<Message> requestThroughJnats(
            Connection connection, String subject, @Nullable Headers headers, byte[] body, Duration timeout) {
        return RequestTimeouts.limit(connection.requestWithTimeout(subject, headers, body, timeout), timeout);
    }

    static @Nullable ReplyInbox of(@Nullable Connection connection) {
        return connection == null ? null : ALL.get(connection);
    }

    /** Returns false if the connection is closed or draining. A draining one still publishes, but no reply would arrive. */
    private boolean subscribe() {
        try {
            Dispatcher present = dispatcher;
            if (present == null) {
                subscribeFirst();
            } else {
                present.subscribe(wildcard); // changes nothing, but is the only call that tells of a drain
            }
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    private void subscribeFirst() {
        subscribing.lock();
        try {
            if (dispatcher == null) {
                Dispatcher created = connection.createDispatcher(this::receiveDispatched);
                try {
                    dispatcher = created.subscribe(wildcard);
                } catch (RuntimeException e) {
                    // The outgoing queue may be full, and the next request tries again.
                    connection.closeDispatcher(created);
                    throw e;
                }
            }
        } finally {
            subscribing.unlock();
        }
    }

    private CompletableFuture<Message> send(String subject, @Nullable Headers headers, byte[] body, Duration timeout) {
        long nanos = timeout.toNanos();
        String token = tokens.nextSequence();
        OpenRequest request = new OpenRequest(sid == null ? prefix + token : prefix + token + MARK);
        statistics.incrementOutstandingRequests();
        open.put(request.replyTo, request);
        try {
            connection.publish(subject, request.replyTo, headers, body);
        } catch (RuntimeException e) {
            remove(request.replyTo);
            throw e;
        }
        statistics.incrementRequestsSent();
        request.deadline = CLOCK.nanoTime() + nanos;
        request.needsTimer = nanos > NEAR_NANOS;
        checkLater();
        return nanos > NEAR_NANOS ? request : RequestTimeouts.limit(request, timeout);
    }

    private @Nullable OpenRequest remove(String replyTo) {
        OpenRequest request = open.remove(replyTo);
        if (request != null) {
            statistics.decrementOutstandingRequests();
        }
        return request;
    }

    @Override
    public byte @Nullable [] sid() {
        return sid;
    }

    @Override
    public void receive(Message reply, long size) {
        needsPing.set(false);
        statistics.incrementIn(size);
        answer(reply);
    }

    private void receiveDispatched(Message reply) {
        if (sid == null) {
            sid = Ascii.bytes(reply.getSID());
        }
        answer(reply);
    }

    private void answer(Message reply) {
        OpenRequest request = remove(reply.getSubject());
        if (request == null) {
            return;
        }
        statistics.incrementRepliesReceived();
        if (reply.isStatusMessage() && reply.getStatus().getCode() == Status.NO_RESPONDERS_CODE) {
            request.cancel(false);
        } else {
            request.complete(reply);
        }
    }

    private void checkLater() {
        if (!isCheckDue.get() && isCheckDue.compareAndSet(false, true)) {
            AT_NEXT_CHECK.execute(this::check);
        }
    }

    private void check() {
        isCheckDue.set(false);
        endIfClosed(); // jnats calls its listeners on a thread that the application can block
        long now = CLOCK.nanoTime();
        for (OpenRequest request : open.values()) {
            if (request.needsTimer && request.deadline - now <= NEAR_NANOS) {
                request.needsTimer = false;
                var _ = request.orTimeout(request.deadline - CLOCK.nanoTime(), TimeUnit.NANOSECONDS);
            }
        }
        if (!open.isEmpty()) {
            checkLater();
        }
    }

    private void endIfClosed() {
        if (connection.getStatus() == Connection.Status.CLOSED) {
            ALL.remove(connection);
            open.values()
                    .forEach(request ->
                            request.completeExceptionally(new CancellationException("The connection was closed")));
        }
    }

    /** Leaves the inbox when it fails, as it does at its timeout. */
    private final class OpenRequest extends CompletableFuture<Message> {
        final String replyTo;

        /** Published by {@link #needsTimer}. */
        long deadline;

        volatile boolean needsTimer;

        OpenRequest(String replyTo) {
            this.replyTo = replyTo;
        }

        @Override
        public boolean completeExceptionally(Throwable failure) {
            remove(replyTo);
            return super.completeExceptionally(failure);
        }
    }
}
