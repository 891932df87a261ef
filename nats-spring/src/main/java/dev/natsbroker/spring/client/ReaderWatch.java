package dev.natsbroker.spring.client;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.OneLineLogger;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.ForceReconnectOptions;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RunnableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the readers of one connection, and reconnects when one has ended without a successor. The client library notices only exceptions: after
 * anything else the connection stays "connected", and nothing arrives. Thread-safe.
 */
public final class ReaderWatch extends AbstractExecutorService {
    private static final Logger log = OneLineLogger.of(ReaderWatch.class);

    /** How long the client library has to react to the end of a reader by itself. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private final String name;
    private final Options threads;
    private final AtomicLong readers = new AtomicLong();
    private volatile @Nullable Connection connection;

    /** Readers run where {@code threads} say, which no connection may use: closing it would interrupt them. */
    private ReaderWatch(String name, Options threads) {
        this.name = name;
        this.threads = threads;
    }

    /** Connects with a watched reader. Until that returns, the end of a reader fails the attempt. */
    public static Connection connect(String name, Options options) throws IOException, InterruptedException {
        ReaderWatch readers =
                new ReaderWatch(name, ClientOptions.copyOf(options).build());
        Connection established = Nats.connect(
                ClientOptions.copyOf(options).readerExecutor(readers).build());
        readers.watch(established);
        return established;
    }

    /** Checks that jnats can be given an executor for its readers. */
    public static void check() {
        Options defaults = Options.builder().build();
        ReaderWatch readers = new ReaderWatch("check", defaults);
        Options watched = Options.builder().readerExecutor(readers).build();
        ClientLibrary.require(
                readers.equals(watched.getReaderExecutor())
                        && !watched.readerExecutorIsInternal()
                        && defaults.executorIsInternal(),
                "its options do not tell whose their executors are");
    }

    /** Only a connection shows where its reader runs. */
    private void watch(Connection established) {
        if (readers.get() > 0) {
            connection = established;
        } else {
            log.warn(
                    "NATS connection '{}' will not notice if its reader fails, because jnats {} runs it outside of its reader executor. Use the version that the starter brings",
                    name,
                    Nats.CLIENT_VERSION);
        }
    }

    @Override
    protected <T> RunnableFuture<T> newTaskFor(Runnable reader, T result) {
        long number = readers.incrementAndGet();
        return new FutureTask<>(() -> run(reader, number), result);
    }

    private void run(Runnable reader, long number) {
        try {
            reader.run();
        } catch (RuntimeException | Error e) {
            log.error("NATS connection '{}': the reader of the client library has failed", name, e);
            startThread(() -> replace(number));
        } finally {
            checkLater(number);
        }
    }

    private void checkLater(long number) {
        Executor later = CompletableFuture.delayedExecutor(GRACE.toNanos(), TimeUnit.NANOSECONDS, Runnable::run);
        later.execute(() -> {
            if (lacksReader(number)) {
                startThread(() -> replace(number));
                checkLater(number); // the library ignores a forced reconnect while it finishes another
            }
        });
    }

    private boolean lacksReader(long ended) {
        Connection current = connection;
        return current != null && current.getStatus() == Status.CONNECTED && readers.get() == ended;
    }

    private void replace(long ended) {
        Connection current = connection;
        if (current == null || !lacksReader(ended)) {
            return;
        }
        log.warn("NATS connection '{}' has no reader, and receives nothing; reconnecting", name);
        try {
            current.forceReconnect(ForceReconnectOptions.FORCE_CLOSE_INSTANCE);
        } catch (IOException e) {
            log.warn("NATS connection '{}' failed to reconnect", name, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reconnecting blocks, and keeps the JVM alive as the reader did. */
    private void startThread(Runnable work) {
        Thread thread = FreshThreads.unstarted(Thread.ofPlatform().name("nats-reconnect-" + name), work);
        thread.setDaemon(false);
        thread.start();
    }

    @Override
    public void execute(Runnable reader) {
        ExecutorService executor = threads.getReaderExecutor();
        boolean isOfApplication = executor.equals(threads.getExecutor())
                ? !threads.executorIsInternal()
                : !threads.readerExecutorIsInternal();
        executor.execute(reader);
        if (!isOfApplication) {
            executor.shutdown(); // its thread ends with the reader, and the options make another for the next
        }
    }

    /** Does nothing: the client library stops its readers, and no thread outlives one. */
    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return false;
    }
}
