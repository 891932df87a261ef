package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.debezium.catalog.CapturedTable;
import dev.natsbroker.spring.debezium.resync.CatalogReview;
import dev.natsbroker.spring.debezium.resync.ResyncReport;
import dev.natsbroker.spring.debezium.resync.TableState.Request;
import dev.natsbroker.spring.debezium.resync.TableState.Scope;
import dev.natsbroker.spring.debezium.resync.TableStates;
import dev.natsbroker.spring.debezium.resync.TableStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.BackOffExecution;
import org.springframework.util.backoff.ExponentialBackOff;

/** Keeps the stream in step with the tables during one run of an engine: finds those that need a resync, and runs one at a time. Used by the runner's thread. */
final class TableKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TableKeeper.class);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration WRITERS_PERIOD = Duration.ofMillis(500);
    private static final BackOff BACK_OFF = new ExponentialBackOff(500, 2);

    /** A resync that fails so often in a row makes way for the others, and begins again after them. */
    private static final int FAILURES_MAX = 4;

    private final Source source;
    private final PostgresLog database;
    private final TableStore store;
    private final Checkpoint checkpoint;
    private final Capture capture;
    private final ChangeGate gate;
    private final PurgeWatch purges;
    private final Runnable onChange;

    private TableStates states = TableStates.NONE;
    private Instant nextLook = Instant.MIN;
    private String lastTable = "";
    private @Nullable Attempt attempt;

    /** @param onChange is told when a table gets out of step or into it */
    TableKeeper(
            Source source,
            PostgresLog database,
            Checkpoint checkpoint,
            Capture capture,
            ChangeGate gate,
            Runnable onChange) {
        this.source = source;
        this.database = database;
        this.store = source.store().tables();
        this.checkpoint = checkpoint;
        this.capture = capture;
        this.gate = gate;
        this.purges = new PurgeWatch(source);
        this.onChange = onChange;
    }

    /**
     * Looks at the catalog and the streams. Call it before the engine starts.
     *
     * @throws LostPositionException if a stream has gone back
     */
    void look() {
        nextLook = source.clock().instant().plus(source.watchPeriod());
        Map<String, Long> ends = checkpoint.state().streamEnds();
        TargetStreams.rewound(source.jetStream(), ends).ifPresent(stream -> {
            throw new LostPositionException(StreamEnds.describeLoss(source.name(), stream));
        });
        database.maintainPublication();
        reviewCatalog();
        if (source.engine().snapshotsAllRows()) {
            lookForPurges(ends.keySet());
        }
    }

    private void lookForPurges(Set<String> streams) {
        try {
            states = purges.look(streams, states);
        } catch (NatsException e) {
            log.warn(
                    "Source '{}' cannot tell whether its streams were purged, and tries again: {}",
                    source.name(),
                    e.getMessage());
        }
    }

    private void reviewCatalog() {
        Scope usual = source.engine().snapshotsAllRows() ? Scope.ALL_ROWS : Scope.STORED_ROWS;
        states = gate.review((catalog, saved) -> new CatalogReview(catalog, capture.epoch(), isInSnapshot(), usual)
                .apply(saved)
                .withSkipOfLog(false));
    }

    private boolean isInSnapshot() {
        return checkpoint.state().position().offsets().isEmpty();
    }

    private void lookIfDue() {
        if (source.clock().instant().isAfter(nextLook)) {
            look();
        }
    }

    /** See {@link Engine.Companion#work}. */
    boolean work(BooleanSupplier isRunning) {
        try {
            lookIfDue();
            if (attempt == null && !isInSnapshot()) {
                attempt =
                        nextTable().map(table -> new Attempt(table, isRunning)).orElse(null);
            }
            return attempt != null && attempt.step();
        } catch (LostPositionException e) {
            throw e;
        } catch (RuntimeException e) {
            log.warn("Source '{}' cannot look at its tables, and tries again: {}", source.name(), e.toString());
            return false;
        }
    }

    /** In turn. A table whose changes are not published would differ again at once, so it waits until they are. */
    private Optional<String> nextTable() {
        return states.tables().keySet().stream()
                .filter(table -> states.of(table).request() != null)
                .filter(table -> Optional.ofNullable(gate.catalog().tables().get(table))
                        .map(CapturedTable::isPublished)
                        .orElse(true))
                .min(Comparator.comparing((String table) -> table.compareTo(lastTable) <= 0)
                        .thenComparing(Comparator.naturalOrder()));
    }

    @Override
    public void close() {
        if (attempt != null) {
            attempt.resync.close();
            attempt = null;
        }
    }

    /** The resync for one request. */
    private final class Attempt implements Resync.Owner {
        private final String table;
        private final Request request;
        private final BooleanSupplier isRunning;
        private final Resync resync;

        private BackOffExecution delays = BACK_OFF.start();
        private Instant nextStep = Instant.MIN;
        private int failures;
        private @Nullable Set<String> writers;

        Attempt(String table, BooleanSupplier isRunning) {
            this.table = table;
            this.request = Objects.requireNonNull(states.of(table).request());
            this.isRunning = isRunning;
            this.resync = new Resync(source, table, request.scope(), this, capture, gate);
            lastTable = table;
            log.info(
                    "Source '{}' compares {} with its stream, because {}",
                    source.name(),
                    table,
                    Objects.requireNonNullElse(states.of(table).doubt(), "a dry run was requested"));
            onChange.run();
        }

        boolean step() {
            try {
                requireWanted();
                if (source.clock().instant().isBefore(nextStep)) {
                    return false;
                }
                succeed(resync.step());
            } catch (CancellationException e) {
                close();
            } catch (LostPositionException e) {
                throw e;
            } catch (RuntimeException e) {
                fail(e);
            }
            return true;
        }

        private void succeed(@Nullable ResyncReport report) {
            if (failures > 0) {
                states = store.update(all -> all.with(table, state -> state.withFailure(request, null)));
                failures = 0;
                delays = BACK_OFF.start();
            }
            if (report != null) {
                finish(report);
            }
        }

        private void finish(ResyncReport report) {
            reviewCatalog();
            requireWanted();
            String doubt = report.remainingDoubt(source.engine().snapshotsAllRows()
                    && purges.keepsRows(checkpoint.state().streamEnds().keySet()));
            store.save(table, states.of(table).shape() == null ? null : report);
            states = store.update(all -> all.finished(table, request, doubt));
            log.info(
                    "Source '{}' has compared {} rows of {}: {} were missing in the stream, {} different and {} extra",
                    source.name(),
                    report.rows(),
                    table,
                    report.missing().count(),
                    report.different().count(),
                    report.extra().count());
            close();
            onChange.run();
        }

        private void fail(RuntimeException failure) {
            String problem = SourceRunner.describe(failure);
            log.warn(
                    "The resync of {} in source '{}' has failed, and is tried again: {}",
                    table,
                    source.name(),
                    problem);
            log.debug("The failure of the resync of {}", table, failure);
            nextStep = source.clock().instant().plusMillis(delays.nextBackOff());
            if (++failures >= FAILURES_MAX && states.of(table).lacksKey()) {
                // Each attempt publishes all its rows again.
                states = store.update(all -> all.finished(table, request, "its resync has failed: " + problem));
                close();
            } else if (failures >= FAILURES_MAX && !nextTable().equals(Optional.of(table))) {
                close();
            }
            states = store.update(all -> all.with(table, state -> state.withFailure(request, problem)));
        }

        @Override
        public boolean haveWritersEnded(CapturedTable written) {
            Set<String> open = new HashSet<>(database.writersOf(written));
            Optional.ofNullable(writers).ifPresent(open::retainAll);
            writers = open;
            nextStep = open.isEmpty() ? Instant.MIN : source.clock().instant().plus(WRITERS_PERIOD);
            return open.isEmpty();
        }

        @Override
        public void catchUp() {
            long end = database.markEnd();
            await(() -> gate.hasReached(end, PAUSE));
            reviewCatalog();
            requireWanted();
        }

        @Override
        public void hold(Runnable work) {
            await(() -> capture.tryHold(PAUSE, work));
        }

        private void await(Wait wait) {
            try {
                while (!wait.isOver()) {
                    lookIfDue();
                    requireWanted();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CancellationException();
            }
        }

        /** Once it reads, a newer request for the same work waits, since a reason that recurs would otherwise let no resync end. */
        private boolean isSuperseded() {
            Request latest = states.of(table).request();
            return latest == null
                    || (resync.hasBegunToRead()
                            ? latest.scope() != request.scope()
                            : !latest.id().equals(request.id()));
        }

        private void requireWanted() {
            if (!isRunning.getAsBoolean() || isSuperseded() || !resync.isCurrent()) {
                throw new CancellationException();
            }
        }
    }

    private interface Wait {
        boolean isOver() throws InterruptedException;
    }
}
