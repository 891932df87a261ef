package dev.natsbroker.spring.partition;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import io.nats.client.JetStreamApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices for a running listener that its stream has got partitions, or that one which has waited may be read. Thread-safe; one check runs at a time. */
public final class PartitionFollower {
    private static final Logger log = LoggerFactory.getLogger(PartitionFollower.class);
    private static final Duration WHILE_WAITING = Duration.ofMillis(500);
    private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(1);

    /** The listener. */
    public interface Reader {
        /** What it reads; null for a stream without partitions. */
        @Nullable
        Partitioning partitioning();

        /** Reads these partitions from now on. Blocks. */
        void follow(Partitioning successor);

        /** The names of the partitions that wait for their parents. */
        List<String> waiting();

        /** Begins to read those that need not wait any longer. Blocks. */
        void checkWaiting();
    }

    private final String listener;
    private final String stream;
    private final Reader reader;
    private final PartitionLookup server;
    private final PartitionRoutes routes;
    private final NatsClock clock;
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile long checkedAt;
    private volatile long nextWarning;
    private volatile @Nullable String failure;

    public PartitionFollower(
            String listener,
            String stream,
            Reader reader,
            PartitionLookup server,
            PartitionRoutes routes,
            NatsClock clock) {
        this.listener = listener;
        this.stream = stream;
        this.reader = reader;
        this.server = server;
        this.routes = routes;
        this.clock = clock;
        this.checkedAt = clock.nanoTime();
        this.nextWarning = clock.deadlineAfter(BETWEEN_WARNINGS);
    }

    /** Begins a check if one is due. Does not block. */
    public void tick(long now) {
        long since = now - checkedAt;
        boolean isDue = since >= PartitionLookup.INTERVAL.toNanos() || (since >= WHILE_WAITING.toNanos() && isBehind());
        if (isDue && isChecking.compareAndSet(false, true)) {
            clock.execute("nats-js-" + listener + "-partitions", this::check);
        }
    }

    /** The connection's publishers may have learnt of a change first. */
    private boolean isBehind() {
        return !reader.waiting().isEmpty()
                || routes.all().stream()
                        .anyMatch(known -> known.stream().equals(stream) && known.succeeds(reader.partitioning()));
    }

    private void check() {
        try {
            followSuccessor();
            reader.checkWaiting();
            warnOfLongWait();
        } catch (IllegalStateException closed) {
            log.debug("Listener '{}' has lost its connection", listener, closed);
        } finally {
            checkedAt = clock.nanoTime();
            isChecking.set(false);
        }
    }

    private void followSuccessor() {
        Partitioning read = reader.partitioning();
        boolean isRetired = false;
        try {
            isRetired = read == null && PartitionState.RETIRED.holdsFor(server.infoOf(stream));
            Partitioning found = read != null || isRetired ? server.find(stream) : null;
            if (found != null && found.succeeds(read)) {
                routes.confirm(found);
                reader.follow(found);
            }
            failure = null;
        } catch (IOException | JetStreamApiException e) {
            if (isRetired) { // any other outage is reported by the consumers
                fail(e);
            }
        } catch (NatsException | IllegalArgumentException e) {
            fail(e);
        }
    }

    private void fail(Exception cause) {
        String text = "It cannot read the new partitions of stream '" + stream + "': " + cause.getMessage();
        if (!text.equals(failure)) {
            log.error("Listener '{}' leaves messages waiting. {}", listener, text);
        }
        failure = text;
    }

    private void warnOfLongWait() {
        List<String> waiting = reader.waiting();
        if (waiting.isEmpty()) {
            nextWarning = clock.deadlineAfter(BETWEEN_WARNINGS);
        } else if (clock.hasPassed(nextWarning)) {
            nextWarning = clock.deadlineAfter(BETWEEN_WARNINGS);
            log.warn(
                    "Listener '{}' reads {} only when it has finished the messages from before they were added; look for a backlog, or for one that keeps failing",
                    listener,
                    waiting);
        }
    }

    /** Why the listener cannot follow; null if it can. */
    public @Nullable String failure() {
        return failure;
    }
}
