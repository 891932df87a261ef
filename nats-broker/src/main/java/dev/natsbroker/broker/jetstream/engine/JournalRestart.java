package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.engine.disk.StoreRoot;
import dev.natsbroker.broker.jetstream.engine.log.LaneLog;
import dev.natsbroker.broker.jetstream.engine.storage.FileStorage;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.journal.LogSource;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.store.file.segment.UnwrittenTails;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Fails the journal of a lane when it can no longer be trusted, and restarts it with its streams once the disk works again. Nothing that was in
 * memory is kept: the streams are recovered from their files and the journal, as at the start of the server. Owned by the lane.
 *
 * <p>Until a probe of the disk succeeds, the failed streams stay as they are, and can be read. The recovery is then a single task of the lane,
 * so that no stream is created or deleted meanwhile. If it fails, the streams are unavailable until a later one succeeds.
 */
final class JournalRestart {
    private static final long PAUSE_MIN_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A journal that fails again sooner has a lasting fault, and the pause keeps growing. */
    private static final long STABLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int PROBE_BYTES = 4096;

    /**
     * What the restarts of all lanes share.
     *
     * @param accounts a view of those that have JetStream
     * @param unwrittenMax how much the streams of a lane may hold in memory only
     */
    record Parts(
            JetStreamSetup setup,
            StoreRoot root,
            LaneStores stores,
            LogSource logs,
            Collection<JetStreamAccount> accounts,
            long unwrittenMax) {}

    private final Parts parts;
    private final JetStreamSetup setup;
    private final LaneResources lane;
    private final LaneLog journal;
    private boolean isRunning;
    private boolean isStopped;
    private long pauseNanos = PAUSE_MIN_NANOS;
    /** When the journal was last seen working, or the last attempt ended. */
    private long pausedAt;

    private long restartedAt;
    private String lastProblem = "";

    JournalRestart(Parts parts, LaneResources lane) {
        this.parts = parts;
        this.setup = parts.setup();
        this.lane = lane;
        this.journal = lane.local();
    }

    /** Called every second. */
    void review() {
        if (isRunning || isStopped) {
            return;
        }
        if (journal.failure() == null) {
            pausedAt = setup.clock().nanoTime();
            if (pausedAt - restartedAt >= STABLE_NANOS) {
                pauseNanos = PAUSE_MIN_NANOS;
            }
            failIfUntrusted();
        } else if (setup.clock().nanoTime() - pausedAt >= pauseNanos) {
            attempt();
        }
    }

    /** The server is stopping. */
    void stop() {
        isStopped = true;
    }

    /** A failed store would fail the next checkpoint anyway, and an idle journal may not have one for long. */
    private void failIfUntrusted() {
        Path displaced = displacedFile();
        Throwable cause = displaced == null ? journal.storeFailure() : DiskFile.displaced(displaced);
        if (cause != null) {
            journal.log().fail("check", cause);
        }
    }

    private @Nullable Path displacedFile() {
        Path lock = parts.root().displacedLock();
        return lock != null ? lock : journal.displacedFile();
    }

    private void attempt() {
        Path displaced = parts.stores().journaledOn(lane).stream()
                .map(storage -> storage.store().displacedFile())
                .filter(Objects::nonNull)
                .findAny()
                .orElseGet(this::displacedFile);
        if (displaced != null) {
            postpone(DiskFile.displaced(displaced));
            return;
        }
        isRunning = true;
        lane.lane().leaveEventLoop();
        CompletableFuture.runAsync(this::probe, setup.storage().background())
                .whenCompleteAsync((done, failure) -> probed(failure), lane.lane());
    }

    private void probe() {
        Disk disk = setup.disk();
        Path path = parts.root().scratch().resolve("probe-" + lane.number());
        try {
            disk.createDirectories(parts.root().scratch());
            try (DiskFile file = disk.open(path)) {
                file.write(ByteBuffer.allocate(PROBE_BYTES), 0);
                file.force();
            }
            disk.delete(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void probed(@Nullable Throwable failure) {
        if (failure == null) {
            journal.close(this::restart);
        } else {
            postpone(Objects.requireNonNullElse(failure.getCause(), failure));
        }
    }

    private void restart() {
        if (isStopped) {
            return;
        }
        try {
            List<StreamReplica> copies = parts.stores().copiesOn(lane, parts.accounts());
            copies.forEach(StreamReplica::suspend);
            Map<Path, FileStreamStore> recovered = recover(copies);
            for (StreamReplica copy : copies) {
                resume(copy, Objects.requireNonNull(recovered.get(copy.directory())));
            }
            String failure = journal.failure();
            if (failure == null) {
                restarted(copies.size());
            } else {
                postpone(new IOException(failure));
            }
        } catch (IOException | RuntimeException e) {
            postpone(e);
        } catch (Error e) {
            postpone(e);
            throw e;
        }
    }

    private Map<Path, FileStreamStore> recover(List<StreamReplica> copies) throws IOException {
        long position = journal.discard();
        JetStreamRecovery recovery =
                new JetStreamRecovery(setup, parts.root(), parts.logs().recovery(lane.number()), parts.stores());
        Map<Path, FileStreamStore> stores = recovery.runAgain(
                lane,
                copies.stream().map(StreamReplica::directory).toList(),
                position,
                journal.acknowledgedAtDiscard());
        try {
            journal.reopened(
                    parts.logs().open(lane.number(), recovery.startPosition(), lane, journal),
                    new UnwrittenTails(parts.unwrittenMax(), journal::isAwaited),
                    setup.laneFactory().commitsOf(lane.lane()));
        } catch (IOException | RuntimeException | Error e) {
            stores.values().forEach(FileStreamStore::abandon);
            throw e;
        }
        return stores;
    }

    /** If the stream does not start, the journal fails again: so health shows it, and the next restart includes it. */
    private void resume(StreamReplica copy, FileStreamStore store) {
        try {
            copy.resume(new FileStorage(lane, journal, store));
        } catch (RuntimeException e) {
            journal.log().fail("restart", e);
        }
    }

    private void restarted(int streams) {
        setup.log()
                .info("JetStream: the store works again, and has recovered " + streams + " streams (lane "
                        + lane.number() + ")");
        isRunning = false;
        lastProblem = "";
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_MAX_NANOS);
        pausedAt = setup.clock().nanoTime();
        restartedAt = pausedAt;
    }

    private void postpone(Throwable cause) {
        setup.log().caught(cause);
        String problem = cause.toString();
        if (!problem.equals(lastProblem)) {
            setup.log()
                    .error("JetStream: the store cannot recover yet, and keeps trying (lane " + lane.number() + "): "
                            + problem);
        }
        isRunning = false;
        lastProblem = problem;
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_MAX_NANOS);
        pausedAt = setup.clock().nanoTime();
    }
}
