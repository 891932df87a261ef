package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.debezium.catalog.CapturedTable;
import dev.natsbroker.spring.debezium.resync.CatalogReview;
import dev.natsbroker.spring.debezium.resync.ResyncReport;
import dev.natsbroker.spring.debezium.resync.TableState.Cause;
import dev.natsbroker.spring.debezium.resync.TableState.Request;
import dev.natsbroker.spring.debezium.resync.TableState.Scope;
import dev.natsbroker.spring.debezium.resync.TableStates;
import dev.natsbroker.spring.debezium.resync.TableStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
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

    /** A resync that fails so often in a row turns the health down, makes way for the others, and begins again after them. */
    private static final int FAILURES_MAX = 4;

    /** The health is down after so many looks without progress, or after a minute. */
    private static final int LOOKS_MAX = 30;

    private final Source source;
    private final PostgresLog postgres;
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

    /** The names that no table had at the LSN {@link #goneAt}. */
    private List<String> gone = List.of();

    private long goneAt;

    /** @param onChange is told when a table gets out of step or into it */
    TableKeeper(
            Source source,
            PostgresLog postgres,
            Checkpoint checkpoint,
            Capture capture,
            ChangeGate gate,
            Runnable onChange) {
        this.source = source;
        this.postgres = postgres;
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
        postgres.database().maintainPublication();
        if (states.equals(TableStates.NONE)) {
            // The first review can forget what the streams held, and which tables were excluded.
            TableStates saved = store.read();
            boolean startsOver = isInSnapshot() && !saved.epoch().equals(capture.epoch());
            if (startsOver || !saved.excluded().isEmpty()) {
                lookForPurges(saved.streams().keySet(), saved, startsOver);
            }
        }
        reviewCatalog();
        forgetGoneTables();
        states = lookForPurges(ends.keySet(), states, false);
    }

    /** Their rows stay in the stream. Their states are needed until their last changes are read, and the resync under a new name has ended. */
    private void forgetGoneTables() {
        if (!gate.hasReached(goneAt)) {
            return;
        }
        for (String table : gone.stream().filter(gate.catalog()::lacks).toList()) {
            if (states.of(table).doubt() != null) {
                log.warn(
                        "Source '{}' may not have published the last changes of {}, which no longer exists: {}",
                        source.name(),
                        table,
                        states.of(table).doubt());
            }
            store.save(table, null);
            states = store.update(all -> all.without(table));
        }
        gone = states.tables().keySet().stream()
                .filter(table -> gate.catalog().lacks(table)
                        && dueTables().noneMatch(due -> states.of(table).hasOid(due.oid())))
                .toList();
        goneAt = gone.isEmpty() ? 0 : postgres.markEnd();
    }

    private Stream<CapturedTable> dueTables() {
        return gate.catalog().tables().values().stream()
                .filter(table -> states.of(table.id()).request() != null);
    }

    private TableStates lookForPurges(Set<String> streams, TableStates known, boolean startsOver) {
        try {
            return purges.look(streams, known, startsOver);
        } catch (NatsException e) {
            log.warn(
                    "Source '{}' cannot tell whether its streams were purged, and tries again: {}",
                    source.name(),
                    e.getMessage());
            return known;
        }
    }

    private void reviewCatalog() {
        Scope usual = source.engine().snapshotsAllRows() ? Scope.ALL_ROWS : Scope.STORED_ROWS;
        states = gate.review((catalog, saved) -> new CatalogReview(
                        catalog,
                        capture.epoch(),
                        isInSnapshot(),
                        states.equals(TableStates.NONE),
                        usual,
                        postgres.database()::areUnused)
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
    private Optional<CapturedTable> nextTable() {
        return dueTables()
                .filter(CapturedTable::isPublished)
                .min(Comparator.comparing((CapturedTable table) -> table.id().compareTo(lastTable) <= 0)
                        .thenComparing(CapturedTable::id));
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
        private final BooleanSupplier isRunning;
        private final Resync resync;

        private Request request;
        private Instant progressed = source.clock().instant();
        private BackOffExecution delays = BACK_OFF.start();
        private Instant nextStep = Instant.MIN;
        private int failures;
        private @Nullable Set<String> writers;

        Attempt(CapturedTable captured, BooleanSupplier isRunning) {
            this.table = captured.id();
            this.request = Objects.requireNonNull(states.of(table).request());
            this.isRunning = isRunning;
            this.resync = new Resync(source, captured, this, capture, gate);
            lastTable = table;
            log.info(
                    "Source '{}' compares {} with its stream, because {}",
                    source.name(),
                    table,
                    states.of(table).reason());
            onChange.run();
        }

        boolean step() {
            try {
                requireWanted();
                if (source.clock().instant().isBefore(nextStep)) {
                    return false;
                }
                boolean isReading = resync.hasBegunToRead();
                ResyncReport report = resync.step();
                if (report != null) {
                    finish(report);
                } else if (isReading) {
                    progress();
                }
            } catch (CancellationException e) {
                close();
            } catch (LostPositionException e) {
                throw e;
            } catch (RuntimeException e) {
                fail(e);
            }
            return true;
        }

        private void progress() {
            progressed = source.clock().instant();
            failures = 0;
            delays = BACK_OFF.start();
            save(request.with(request.cause(), null));
        }

        private void reportIfStalled(String awaited) {
            Duration limit = Collections.min(
                    List.of(Duration.ofMinutes(1), source.watchPeriod().multipliedBy(LOOKS_MAX)));
            if (source.clock().instant().isAfter(progressed.plus(limit))) {
                save(request.with(request.cause(), "a resync is due or running, but waits for " + awaited));
            }
        }

        private void save(Request newer) {
            if (!newer.equals(request)) {
                states = store.update(all -> all.with(table, state -> state.withProgressOf(newer)));
                request = newer;
            }
        }

        @Override
        public Request request() {
            return request;
        }

        @Override
        public boolean wasTrimmed(String id) {
            return states.trimmed().contains(id);
        }

        @Override
        public void requireAllRows() {
            save(request.with(Cause.NEW_ROWS, null));
        }

        private void finish(ResyncReport report) {
            reviewCatalog();
            requireWanted();
            store.save(table, report);
            String doubt = resync.doubtAfter(report);
            Set<String> complete = doubt == null && resync.leavesAllRowsStored() ? Set.of(table) : Set.of();
            states = store.update(all ->
                    all.with(table, state -> state.finished(request, doubt)).withTrimmed(complete, false));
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
                states = store.update(
                        all -> all.with(table, state -> state.finished(request, "its resync has failed: " + problem)));
                close();
            } else if (failures >= FAILURES_MAX) {
                save(request.with(request.cause(), "its resync has failed, and is tried again: " + problem));
                if (nextTable().filter(next -> !next.id().equals(table)).isPresent()) {
                    close();
                }
            }
        }

        @Override
        public boolean haveWritersEnded(CapturedTable written) {
            Set<String> open = new HashSet<>(postgres.database().writersOf(written));
            Optional.ofNullable(writers).ifPresent(open::retainAll);
            writers = open;
            reportIfStalled("the transactions that write to the table");
            nextStep = open.isEmpty() ? Instant.MIN : source.clock().instant().plus(WRITERS_PERIOD);
            return open.isEmpty();
        }

        @Override
        public void catchUp() {
            long end = postgres.markEnd();
            await(() -> {
                progressed =
                        Collections.max(List.of(progressed, checkpoint.state().advanced()));
                reportIfStalled("the next change in the database");
                return gate.hasReached(end, PAUSE);
            });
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

        @Override
        public void requireWanted() {
            if (!isRunning.getAsBoolean() || isSuperseded() || !resync.isCurrent()) {
                throw new CancellationException();
            }
        }
    }

    private interface Wait {
        boolean isOver() throws InterruptedException;
    }
}
