package dev.natsbroker.spring.bucket;

import dev.natsbroker.spring.NatsClock;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Answers the flow control of a watch's consumer. Each answer lets the server send a window of up to 32 MB, so the watches of a connection
 * that have a backlog take turns. Thread-safe.
 */
final class WatchFlow {
    /** Checked once a second, this passes the turn on before a waiting listing reaches its default timeout of two seconds. */
    private static final Duration SILENCE_MAX = Duration.ofMillis(500);

    private final Connection connection;
    private final ByteTurns windows;
    private final ByteTurns.Party bucket;
    private final AtomicReference<ByteTurns.@Nullable Turn> turn = new AtomicReference<>();
    private volatile String answered = "";
    private volatile boolean hasBacklog;
    private volatile boolean isClosed;

    /** When the turn began or a message arrived, in real time. */
    private volatile long activeNanos;

    WatchFlow(BucketTarget target) {
        this.connection = target.connection();
        this.bucket = target.party();
        this.windows = BucketBudget.of(connection).windows();
    }

    /** Call this as early as possible for each message. A status, or the last message of a backlog, ends a window. Does not block. */
    void arrived(Message message) {
        activeNanos = NatsClock.system().nanoTime();
        if (!message.isStatusMessage()) {
            hasBacklog = message.metaData().pendingCount() > 0;
        }
        if (message.isStatusMessage() || !hasBacklog) {
            endWindow();
        }
    }

    /** Answers a request now or in its turn. Heartbeats repeat a request that is still waiting. */
    void answer(String subject) {
        if (turn.get() != null && subject.equals(answered)) {
            return;
        }
        answered = subject;
        ByteTurns.Turn next = hasBacklog ? windows.take(bucket, () -> 1) : null;
        end(turn.getAndSet(next));
        if (next == null) {
            send(subject);
        } else if (isClosed) {
            close();
        } else {
            next.begun()
                    .thenRun(() -> activeNanos = NatsClock.system().nanoTime())
                    .thenRunAsync(() -> send(subject), connection.getOptions().getExecutor());
        }
    }

    private void send(String subject) {
        connection.publish(subject, new byte[0]);
        if (!hasBacklog) {
            endWindow();
        }
    }

    /** A consumer that was deleted, or whose server has failed, never ends its window. */
    void endSilentWindow() {
        if (NatsClock.system().nanoTime() - activeNanos > SILENCE_MAX.toNanos()) {
            endWindow();
        }
    }

    /** Passes the turn on if it has begun. */
    void endWindow() {
        ByteTurns.Turn own = turn.get();
        if (own != null && own.begun().isDone() && turn.compareAndSet(own, null)) {
            own.end(true);
        }
    }

    void close() {
        isClosed = true;
        end(turn.getAndSet(null));
    }

    private static void end(ByteTurns.@Nullable Turn own) {
        if (own != null) {
            own.end(true);
        }
    }
}
