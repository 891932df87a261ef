package dev.natsbroker.spring.bucket;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.StreamPosition;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.StreamInfo;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * A bucket watch that resumes after the last delivered change on every reconnect, since the server may have discarded its consumer, when a
 * closed connection is replaced, and when its consumer is lost. A bucket that was created again is watched from its beginning. Each
 * subscription is a generation; late deliveries from older generations are dropped.
 *
 * <p>{@code delivery} is held during callbacks, to serialize them across generations, which use different threads. {@code beginning} is held
 * while a generation starts. Closing takes neither lock, so callbacks may close the watch.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public abstract class ResumingWatch implements AutoCloseable {
    /** Special sequence value: start with the latest value, or the full history, of every key. */
    protected static final long FROM_THE_START = -1;

    private static final long RETRY_MILLIS = 250;

    private final boolean updatesOnly;
    private final ReentrantLock delivery = new ReentrantLock();
    private final Object beginning = new Object();
    private final AtomicInteger generation = new AtomicInteger();
    private final AtomicReference<@Nullable NatsException> interruption = new AtomicReference<>();
    private final AtomicReference<@Nullable Runnable> subscription = new AtomicReference<>();
    private final AtomicReference<@Nullable Connection> listenedTo = new AtomicReference<>();
    private final ConnectionListener listener = new Reconnections();
    private final StreamPosition position = new StreamPosition();
    private volatile boolean closed;
    private volatile boolean removesConsumers = true;
    private volatile @Nullable WatchPace pace;

    /** Creates an unstarted watch; {@code updatesOnly} skips the entries that exist when it first starts. */
    protected ResumingWatch(boolean updatesOnly) {
        this.updatesOnly = updatesOnly;
    }

    /** Subscribes on the connection in use, with {@link #consume}, or between {@link #next} and {@link #begun}. */
    protected abstract void subscribe();

    /** Completes when a connection is available; a new one if the previous one was closed. */
    protected abstract CompletableFuture<Connection> whenConnected();

    /** Called once per interruption when the watch cannot resume yet and is retrying. */
    protected abstract void onInterruption(NatsException reason);

    /** What is known of the sizes of the bucket's values; null for nothing. */
    protected @Nullable ValueSizes sizes() {
        return null;
    }

    /** Whether it ends without the application's doing. */
    protected boolean isBrief() {
        return false;
    }

    /**
     * For a listener, whose permissions do not include removing consumers, since that would let it remove those of others. The server removes
     * them after five seconds.
     */
    public final void leaveConsumersToServer() {
        removesConsumers = false;
    }

    /** Starts the watch; without a thread of its own if it has a pace. */
    public final void start(@Nullable WatchPace wanted) {
        pace = wanted;
        start();
    }

    /** Starts the watch; releases all resources if that fails. */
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
     * Unsubscribes immediately if no callback is running. Otherwise a connection drain after the close would wait in vain for a dispatcher
     * that terminates in the meantime.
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

    /** Unsubscribing interrupts the callback thread, which may be the current thread, so it is deferred until no callback is running. */
    private void unsubscribeLater(Connection connection) {
        try {
            executorOf(connection).execute(this::unsubscribe);
        } catch (RejectedExecutionException e) {
            // the connection was closed, and the subscription with it
            subscription.set(null);
        }
    }

    private void begin() {
        synchronized (beginning) {
            subscribe();
        }
        if (closed) {
            unsubscribe();
        }
    }

    /** Whether the watch was closed. */
    protected final boolean isClosed() {
        return closed;
    }

    /** Why the watch cannot resume; null if it is not interrupted. */
    public @Nullable NatsException getInterruption() {
        return interruption.get();
    }

    /**
     * Begins the next generation, with a consumer at the watch's position.
     *
     * @param selection returns the filters of a consumer of this stream, and the deliver policy of a watch that starts with existing entries
     * @param onChange called for each message
     * @param onCurrent called whenever no further message is pending
     */
    protected final void consume(
            BucketTarget target,
            Function<StreamInfo, ConsumerConfiguration.Builder> selection,
            Consumer<Message> onChange,
            Runnable onCurrent)
            throws IOException, JetStreamApiException {
        Connection connection = target.connection();
        int number = next(connection);
        JetStreamManagement jetStream = connection.jetStreamManagement(target.options());
        StreamInfo stream = jetStream.getStreamInfo(target.stream());
        position.follow(stream);
        long from = startIn(stream.getStreamState().getLastSequence());
        ConsumerConfiguration.Builder consumer = selection.apply(stream);
        if (from != FROM_THE_START) {
            consumer.deliverPolicy(DeliverPolicy.ByStartSequence).startSequence(from);
        }
        WatchSubscription opened = new WatchSubscription(
                target,
                pace,
                message -> deliver(number, message.metaData().streamSequence(), () -> onChange.accept(message)),
                () -> deliver(number, onCurrent),
                () -> resumeLater(connection));
        TemporaryConsumer temporary;
        try {
            temporary = createInTurn(target, stream, opened.configure(consumer));
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            opened.close();
            throw e;
        }
        Runnable end = () -> {
            if (removesConsumers) {
                temporary.remove();
            }
            opened.close();
        };
        try {
            ConsumerInfo created = temporary.info();
            if (number > 1 && from > 1 && position.follow(jetStream.getStreamInfo(target.stream()))) {
                throw new NatsException(target.failure("resume a watch") + ": the bucket was replaced meanwhile");
            }
            if (created.getCalculatedPending() == 0) {
                deliver(number, onCurrent);
            }
            opened.start(created.getCalculatedPending() > 0);
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            end.run();
            throw e;
        }
        begun(end);
    }

    /** The response arrives behind what earlier consumers have sent, so only a few first windows are in transit at a time. */
    private TemporaryConsumer createInTurn(BucketTarget target, StreamInfo stream, ConsumerConfiguration consumer)
            throws IOException, JetStreamApiException {
        Connection connection = target.connection();
        long maxPayload = connection.getMaxPayload();
        ValueSizes sizes =
                Objects.requireNonNullElseGet(sizes(), () -> new ValueSizes(maxPayload, stream.getConfiguration()));
        try {
            TemporaryConsumer created = TemporaryConsumer.create(
                    target,
                    consumer,
                    isBrief(),
                    BucketBudget.of(connection).starts(),
                    () -> FirstWindow.bytes(stream, consumer, sizes, maxPayload));
            created.turn().end(true);
            return created;
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    private long startIn(long lastSequence) {
        if (updatesOnly) {
            position.beginAfter(lastSequence);
        }
        return updatesOnly || position.next() > 1 ? position.next() : FROM_THE_START;
    }

    /** Ends the previous generation and returns the number of the next one, which uses the given connection. */
    protected final int next(Connection connection) {
        listenTo(connection);
        int mine = generation.incrementAndGet();
        unsubscribe();
        return mine;
    }

    /** Records that the generation has subscribed; {@code end} unsubscribes it and may interrupt its callback thread. */
    protected final void begun(Runnable end) {
        subscription.set(end);
    }

    /** Delivers a change, unless the watch is closed or has been restarted since. */
    protected final void deliver(int number, long sequence, Runnable callback) {
        deliver(number, () -> {
            position.advancePast(sequence);
            callback.run();
        });
    }

    /** Runs a callback other than a change, serialized with the changes. */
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
            interruption.set(null);
        } catch (NatsException e) {
            if (interruption.getAndSet(e) == null) {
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
        executorOf(connection).execute(() -> resume(connection));
    }

    private Executor executorOf(Connection connection) {
        WatchPace own = pace;
        return own == null ? connection.getOptions().getExecutor() : own.requests;
    }

    private final class Reconnections implements ConnectionListener {
        @Override
        @Deprecated
        public void connectionEvent(Connection connection, Events type) {
            if (type == Events.RECONNECTED) {
                resumeLater(connection);
            } else if (type == Events.CLOSED && !closed) {
                whenConnected().thenAccept(ResumingWatch.this::resumeLater);
            }
        }
    }
}
