package dev.natsbroker.spring.bucket;

import io.nats.client.api.Watcher;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apiguardian.api.API;

/**
 * Collects the contents of a bucket through a watch. The client library's list methods silently return a partial result if the connection is
 * lost; this class fails instead. Thread-safe.
 *
 * @param <T> the client library's type of entries
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SnapshotCollector<T> implements Watcher<T> {
    private final BlockingQueue<Optional<T>> received = new LinkedBlockingQueue<>();

    /** Creates an empty collector. */
    public SnapshotCollector() {}

    /**
     * Waits for all entries and returns them.
     *
     * @param timeout maximum time between two entries
     * @throws IOException if the timeout elapses
     */
    public List<T> await(Duration timeout) throws IOException, InterruptedException {
        return await(timeout, () -> 0);
    }

    /** Waits longer while {@code progress} grows, which counts the turns of those that are ahead. */
    List<T> await(Duration timeout, LongSupplier progress) throws IOException, InterruptedException {
        List<T> entries = new ArrayList<>();
        while (true) {
            long before = progress.getAsLong();
            Optional<T> next = received.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (next == null && progress.getAsLong() > before) {
                continue;
            }
            if (next == null) {
                throw new IOException(
                        "No further entry arrived within " + timeout + " after " + entries.size() + " entries");
            }
            if (next.isEmpty()) {
                return entries;
            }
            entries.add(next.get());
        }
    }

    @Override
    public void watch(T entry) {
        received.add(Optional.of(entry));
    }

    @Override
    public void endOfData() {
        received.add(Optional.empty());
    }
}
