package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.debezium.resync.Markers;
import dev.natsbroker.spring.lock.NatsLock;
import io.debezium.engine.StopEngineException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.BackOffExecution;
import org.springframework.util.backoff.ExponentialBackOff;

/** Runs a source whenever this instance has its lock, and starts it again after a failure, until it is stopped. Has a thread of its own. */
final class SourceRunner implements Runnable {
    private static final Logger log = OneLineLogger.of(SourceRunner.class);
    private static final Duration LOCK_WAIT = Duration.ofSeconds(10);
    private static final BackOff BACK_OFF = new ExponentialBackOff(250, 2);

    /** What this instance does for a source. */
    enum Role {
        /** It waits for the lock, which another instance may have. */
        STANDBY,
        /** It has the lock, and reads the database. */
        RUNNING,
        /** It has failed, and leaves the lock to the others for a while. */
        BACKING_OFF,
        STOPPED
    }

    private final Source source;
    private final NatsLock lock;
    private final AtomicLong published;
    private final Runnable onChange;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final Object roleLock = new Object();
    private final Thread thread;

    private volatile Role role = Role.STANDBY;

    /** A failure that the other instances could not be told of. */
    private volatile @Nullable String ownProblem;

    private volatile BackOffExecution delays = BACK_OFF.start();

    /**
     * @param published counts the messages that this instance has stored
     * @param onChange is told when a problem begins or ends
     */
    SourceRunner(Source source, AtomicLong published, Runnable onChange) {
        this.source = source;
        this.lock = source.locks().obtain("source." + source.name());
        this.published = published;
        this.onChange = onChange;
        this.thread = new FreshThreads("nats-source-" + source.name() + "-").newThread(this);
    }

    void start() {
        thread.start();
    }

    /** Lets a batch end, and does not wait for that. */
    void stop() {
        synchronized (roleLock) {
            stop.countDown();
            if (role == Role.STANDBY) {
                thread.interrupt();
            }
        }
    }

    void awaitStop(Duration limit) throws InterruptedException {
        thread.join(limit.toMillis());
    }

    Role role() {
        return role;
    }

    @Nullable
    String ownProblem() {
        return ownProblem;
    }

    @Override
    public void run() {
        try {
            while (become(Role.STANDBY)) {
                attempt();
            }
        } catch (InterruptedException e) {
            log.debug("Source '{}' has stopped while it waited", source.name(), e);
        } finally {
            role = Role.STOPPED;
        }
    }

    /** Returns false if it is to stop. */
    private boolean become(Role next) {
        synchronized (roleLock) {
            role = next;
            // A stop may have interrupted the wait just as it ended, and the lock must still be released.
            Thread.interrupted();
            return stop.getCount() > 0;
        }
    }

    private void attempt() throws InterruptedException {
        try (NatsLock.Held held = lock.acquire(LOCK_WAIT)) {
            if (held == null) {
                setOwnProblem(null);
            } else if (become(Role.RUNNING)) {
                log.info("Source '{}' runs in this instance", source.name());
                new Turn(held, new Checkpoint(source.store(), source.log(), source.clock())).run();
            }
        } catch (RuntimeException | LinkageError e) {
            if (become(Role.BACKING_OFF)) {
                setOwnProblem(describe(e));
                backOff(e);
            }
        }
    }

    private void setOwnProblem(@Nullable String problem) {
        if (!Objects.equals(ownProblem, problem)) {
            ownProblem = problem;
            onChange.run();
        }
    }

    private void backOff(Throwable failure) throws InterruptedException {
        long delay = delays.nextBackOff();
        log.error("Source '{}' has failed, and tries again in {} ms: {}", source.name(), delay, describe(failure));
        log.debug("The failure of source '{}'", source.name(), failure);
        if (stop.await(delay, TimeUnit.MILLISECONDS)) {
            log.debug("Source '{}' has stopped before its next attempt", source.name());
        }
    }

    static String describe(Throwable failure) {
        return failure instanceof NatsException ? String.valueOf(failure.getMessage()) : failure.toString();
    }

    /** The time for which this instance has the lock. */
    private final class Turn implements Capture.Owner {
        private final NatsLock.Held held;
        private final Checkpoint checkpoint;
        private boolean hadProblem;

        /** What has failed beside the engine, which has to close before it is thrown. */
        private volatile @Nullable NatsException failureBeside;

        Turn(NatsLock.Held held, Checkpoint checkpoint) {
            this.held = held;
            this.checkpoint = checkpoint;
            this.hadProblem = checkpoint.state().problem() != null;
        }

        void run() throws InterruptedException {
            setOwnProblem(null);
            try {
                while (isWanted()) {
                    if (source.log() instanceof PostgresLog postgres) {
                        runOrSkip(postgres);
                    } else {
                        runEngine(resume(Capture.Gate.OPEN), source.engine().toProperties(), any -> false);
                    }
                }
            } catch (RuntimeException | LinkageError e) {
                report(e);
                throw e;
            }
        }

        private void runOrSkip(PostgresLog postgres) throws InterruptedException {
            try {
                runWithTables(postgres);
            } catch (NatsException e) {
                boolean isToldToSkip = e instanceof LostPositionException
                        && source.store().tables().read().maySkipLog();
                if (!isToldToSkip && !postgres.isWithoutPublication(e)) {
                    throw e;
                }
                log.warn("Source '{}' goes on, and resyncs all tables: {}", source.name(), e.getMessage());
                SourceState state = checkpoint.state();
                checkpoint.advance(
                        isToldToSkip ? postgres.earliestAfter(state) : postgres.end(),
                        isToldToSkip ? Map.of() : state.streamEnds(),
                        null);
                failureBeside = null;
            }
        }

        private void runWithTables(PostgresLog postgres) throws InterruptedException {
            ChangeGate gate = new ChangeGate(
                    source.store().tables(),
                    postgres.database()::catalog,
                    message -> TargetStreams.needsNoKey(source.jetStream(), message),
                    !source.engine().get("transforms").isBlank());
            Properties properties = source.engine().toProperties();
            Markers.enable(properties);
            Capture capture = resume(gate);
            try (TableKeeper keeper = new TableKeeper(source, postgres, checkpoint, capture, gate, onChange)) {
                keeper.look();
                runEngine(capture, properties, isRunning -> work(keeper, isRunning));
                gate.saveSamples();
            }
        }

        private boolean work(TableKeeper keeper, BooleanSupplier isRunning) {
            try {
                return keeper.work(isRunning);
            } catch (RuntimeException | Error e) {
                failureBeside =
                        e instanceof NatsException own ? own : new NatsException("A resync has failed: " + e, e);
                return false;
            }
        }

        private void runEngine(Capture capture, Properties properties, Engine.Companion companion)
                throws InterruptedException {
            SeededOffsetStore.seed(properties, checkpoint.state().position().offsets());
            new Engine(source.name(), properties, capture).runWhile(this::isWanted, companion);
            NatsException failure = failureBeside;
            if (failure != null) {
                throw failure;
            }
        }

        private Capture resume(Capture.Gate gate) {
            if (checkpoint.state().isLost()) {
                throw new LostPositionException(
                        String.valueOf(checkpoint.state().problem()));
            }
            Position position = source.log().resume(checkpoint.state());
            Map<String, Long> streamEnds = checkpoint.state().streamEnds();
            checkpoint.advance(position, streamEnds, null);
            SourceSettings settings = source.settings();
            return new Capture(
                    source.log(),
                    checkpoint,
                    new ChangeMessages(settings.subjectPrefix(), source.log(), source.clock()),
                    new ChangePublisher(
                            source.jetStream(),
                            new StreamEnds(source.name(), streamEnds),
                            position.epoch(),
                            source.log().originOfChanges(),
                            settings.deleteTtl(),
                            held::isHeld),
                    gate,
                    this);
        }

        @Override
        public boolean isWanted() {
            return stop.getCount() > 0 && failureBeside == null && held.isHeld() && checkpoint.isClaimed();
        }

        @Override
        public void failed(RuntimeException failure) {
            report(failure);
            try {
                backOff(failure);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StopEngineException("The engine is closing");
            }
        }

        private void report(Throwable failure) {
            hadProblem = true;
            try {
                if (held.isHeld() && checkpoint.isClaimed()) {
                    checkpoint.report(
                            describe(failure),
                            checkpoint.state().isLost()
                                    || (failure instanceof LostPositionException lost && lost.isFinal()));
                }
                onChange.run();
            } catch (NatsException e) {
                setOwnProblem(describe(failure));
            }
        }

        @Override
        public void saved(int messages) {
            published.addAndGet(messages);
            if (checkpoint.state().problem() != null) {
                return;
            }
            if (!checkpoint.state().position().offsets().isEmpty()) {
                delays = BACK_OFF.start();
            }
            if (hadProblem || ownProblem != null) {
                hadProblem = false;
                ownProblem = null;
                log.info("Source '{}' works again", source.name());
                onChange.run();
            }
        }
    }
}
