package dev.natsbroker.spring.bucket;

import dev.natsbroker.spring.NatsException;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Options;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A watch of a bucket that begins again after the last change it delivered whenever the connection comes back, since the server may
 * have forgotten its consumer, and when another connection takes the place of one that was closed. Each beginning is a generation;
 * what older ones still deliver is dropped.
 *
 * <p>{@code delivery} is held during callbacks: two generations have different threads, and callbacks come one at a time.
 * {@code beginning} is held while a generation begins. Closing takes neither, so callbacks may close.
 */
public abstract class ResumingWatch implements AutoCloseable {
    /** Instead of a sequence: the last changes, or the whole history, of everything. */
    protected static final long FROM_THE_START = -1;

    private static final long RETRY_MILLIS = 250;

    private final boolean updatesOnly;
    private final ReentrantLock delivery = new ReentrantLock();
    private final ReentrantLock beginning = new ReentrantLock();
    private final AtomicInteger generation = new AtomicInteger();
    private final AtomicBoolean failing = new AtomicBoolean();
    private final AtomicReference<@Nullable Runnable> subscription = new AtomicReference<>();
    private final AtomicReference<@Nullable Connection> listenedTo = new AtomicReference<>();
    private final ConnectionListener listener = new Reconnections();
    private volatile long lastSequence;
    private volatile boolean closed;

    /** A watch that has not begun; {@code updatesOnly} leaves out the entries that exist when it first starts. */
    protected ResumingWatch(boolean updatesOnly) {
        this.updatesOnly = updatesOnly;
    }

    /** Subscribes on the connection in use, between {@link #next} and {@link #begun}. */
    protected abstract void subscribe();

    /** Completes when there is a connection, another one if the last was closed. */
    protected abstract CompletableFuture<Connection> whenConnected();

    /** It cannot go on for now, and tries again; said once for each time. */
    protected abstract void onInterruption(NatsException reason);

    /** Begins; nothing is left behind if that fails. */
    public final void start() {
        try {
            begin();
        } catch (NatsException e) {
            close();
            throw e;
        }
    }

    @Override
    public final void close() {
        closed = true;
        Connection connection = listenedTo.getAndSet(null);
        if (connection != null) {
            connection.removeConnectionListener(listener);
            unsubscribeSoon(connection);
        }
    }

    /**
     * At once if no callback runs: whoever drains the connection after a close would wait in vain for a dispatcher that ends
     * meanwhile.
     */
    private void unsubscribeSoon(Connection connection) {
        if (delivery.isHeldByCurrentThread() || !delivery.tryLock()) {
            unsubscribeLater(connection);
            return;
        }
        try {
            unsubscribe();
        } finally {
            delivery.unlock();
        }
    }

    /** Unsubscribing interrupts the thread of the callbacks, which may be this one: it waits until no callback runs. */
    private void unsubscribeLater(Connection connection) {
        try {
            connection.getOptions().getExecutor().execute(this::unsubscribe);
        } catch (RejectedExecutionException e) {
            // the connection was closed, and the subscription with it
            subscription.set(null);
        }
    }

    private void begin() {
        beginning.lock();
        try {
            subscribe();
        } finally {
            beginning.unlock();
        }
        if (closed) {
            unsubscribe();
        }
    }

    /** Ends the generation before, and gives the number of the next, which is on this connection. */
    protected final int next(Connection connection) {
        listenTo(connection);
        int mine = generation.incrementAndGet();
        unsubscribe();
        return mine;
    }

    /**
     * The sequence to begin with, or {@link #FROM_THE_START}. A bucket that was made again counts from 1 again.
     *
     * @param last the last sequence of the bucket's stream
     */
    protected final long firstSequence(long last) {
        if (generation.get() == 1 && updatesOnly) {
            lastSequence = last;
            return last + 1;
        }
        if (last < lastSequence) {
            lastSequence = 0;
        }
        return lastSequence > 0 || updatesOnly ? lastSequence + 1 : FROM_THE_START;
    }

    /** The generation has subscribed; {@code end} unsubscribes it, and may interrupt the thread of its callbacks. */
    protected final void begun(Runnable end) {
        subscription.set(end);
    }

    /** Delivers a change, unless the watch is closed or has begun again since. */
    protected final void deliver(int number, long sequence, Runnable callback) {
        deliver(number, () -> {
            lastSequence = sequence;
            callback.run();
        });
    }

    /** Delivers something else in turn. */
    protected final void deliver(int number, Runnable callback) {
        delivery.lock();
        try {
            if (!closed && number == generation.get()) {
                callback.run();
            }
        } finally {
            delivery.unlock();
        }
    }

    private void listenTo(Connection connection) {
        Connection before = listenedTo.getAndSet(connection);
        if (before != connection) {
            connection.addConnectionListener(listener);
        }
    }

    private void unsubscribe() {
        Runnable before = subscription.getAndSet(null);
        if (before == null) {
            return;
        }
        delivery.lock();
        try {
            before.run();
        } catch (IllegalStateException e) {
            // the connection was closed, and the subscription with it
            return;
        } finally {
            delivery.unlock();
        }
    }

    private void resume(Connection connection) {
        if (closed) {
            return;
        }
        listenTo(connection);
        try {
            begin();
            failing.set(false);
        } catch (NatsException e) {
            if (failing.compareAndSet(false, true)) {
                onInterruption(e);
            }
            Options clientOptions = connection.getOptions();
            if (connection.getStatus() == Connection.Status.CONNECTED) {
                clientOptions
                        .getScheduledExecutor()
                        .schedule(() -> resumeLater(connection), RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    private void resumeLater(Connection connection) {
        connection.getOptions().getExecutor().execute(() -> resume(connection));
    }

    private final class Reconnections implements ConnectionListener {
        @Override
        @Deprecated
        public void connectionEvent(Connection connection, Events type) {
            if (type == Events.RECONNECTED) {
                resumeLater(connection);
            } else if (type == Events.CLOSED && !closed) {
                whenConnected().thenAcceptAsync(ResumingWatch.this::resume);
            }
        }
    }
}
