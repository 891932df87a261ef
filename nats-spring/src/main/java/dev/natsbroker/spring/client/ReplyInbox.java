package dev.natsbroker.spring.client;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.wire.Ascii;
import dev.natsbroker.spring.client.wire.ReplyReceiver;
import io.nats.client.Connection;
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
import org.jspecify.annotations.Nullable;

/**
 * The open asynchronous requests of one connection. A request ends as one of jnats does, and counts in the same statistics. Thread-safe.
 *
 * <p>Design note: jnats writes each of its own requests to the socket by itself. These are ordinary publishes, so those that wait share one write.
 * Their replies come straight from the inbound filter. They use jnats's subscription, because a server may limit a client's subscriptions.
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
    private final RequestState state;
    private final String prefix;
    private final NUID tokens = new NUID();
    private final Map<String, OpenRequest> open = new ConcurrentHashMap<>();
    private final AtomicBoolean isCheckDue = new AtomicBoolean();

    /** jnats shows it only in a message, so requests are left to jnats until one has had a reply. */
    private volatile byte @Nullable [] sid;

    private ReplyInbox(Connection connection, StatisticsCollector statistics, RequestState state) {
        this.connection = connection;
        this.statistics = statistics;
        this.state = state;
        this.prefix = state.inbox().substring(0, state.inbox().length() - 1);
    }

    /** Gives an inbox to a new connection of the starter that has a {@link FilteredSocket}. It is forgotten when the connection closes. */
    public static void addTo(Connection connection) {
        RequestState state = RequestState.of(connection);
        if (state != null
                && !needsRequestsOfJnats(connection.getOptions())
                && connection.getStatistics() instanceof StatisticsCollector statistics) {
            ReplyInbox inbox = new ReplyInbox(connection, statistics, state);
            ALL.put(connection, inbox);
            connection.addConnectionListener((same, event) -> inbox.endIfClosed());
            inbox.endIfClosed();
        }
    }

    /** These options apply only to what jnats does itself, and a tracing agent would take our requests for publishes. */
    private static boolean needsRequestsOfJnats(Options options) {
        return options.isOldRequestStyle()
                || options.isTrackAdvancedStats()
                || options.getReadListener() != null
                || AgentTrace.HAS_AGENT;
    }

    /**
     * As {@link Connection#requestWithTimeout}, to which it leaves a connection without an inbox, with a {@linkplain RequestTimeouts#limit limit}.
     * Dependent actions may run on the reader thread, and must not block.
     */
    public static CompletableFuture<Message> request(
            Connection connection, String subject, @Nullable Headers headers, byte[] body, Duration timeout) {
        ReplyInbox inbox = of(connection);
        if (inbox != null && inbox.sid != null && inbox.state.isSubscribed()) {
            return inbox.send(subject, headers, body, timeout);
        }
        CompletableFuture<Message> reply = requestThroughJnats(connection, subject, headers, body, timeout);
        if (inbox != null) {
            var _ = reply.thenAccept(message -> inbox.sid = Ascii.bytes(message.getSID()));
        }
        return reply;
    }

    /** The same with dependent actions that never run on the reader thread. */
    public static CompletableFuture<Message> requestThroughJnats(
            Connection connection, String subject, @Nullable Headers headers, byte[] body, Duration timeout) {
        return RequestTimeouts.limit(connection.requestWithTimeout(subject, headers, body, timeout), timeout);
    }

    static @Nullable ReplyInbox of(@Nullable Connection connection) {
        return connection == null ? null : ALL.get(connection);
    }

    private CompletableFuture<Message> send(String subject, @Nullable Headers headers, byte[] body, Duration timeout) {
        long nanos = timeout.toNanos();
        OpenRequest request = new OpenRequest(prefix + tokens.nextSequence() + MARK);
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
        state.needsPing().set(false);
        statistics.incrementIn(size);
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
