package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.debezium.SourceRunner.Role;
import dev.natsbroker.spring.debezium.SourceWatch.Report;
import dev.natsbroker.spring.debezium.resync.TableStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One source in one instance of an application: its runner and its watch. It can be started again after a stop. Thread-safe. */
final class ChangeSource {
    private static final Logger log = LoggerFactory.getLogger(ChangeSource.class);

    private record Started(SourceRunner runner, ScheduledExecutorService watching) {}

    private final Source source;
    private final SourceWatch watch;
    private final AtomicLong published = new AtomicLong();
    private volatile @Nullable Started started;

    ChangeSource(Source source) {
        this.source = source;
        this.watch = new SourceWatch(source);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a look does not fail
    void start() {
        FreshThreads threads = new FreshThreads("nats-source-" + source.name() + "-watch-");
        threads.setDaemon(true);
        ScheduledExecutorService watching = Executors.newSingleThreadScheduledExecutor(threads);
        watching.scheduleWithFixedDelay(watch::look, 0, source.watchPeriod().toMillis(), TimeUnit.MILLISECONDS);
        SourceRunner runner = new SourceRunner(source, published, () -> lookNow(watching));
        started = new Started(runner, watching);
        runner.start();
    }

    void lookNow() {
        Started running = started;
        if (running != null) {
            lookNow(running.watching());
        }
    }

    private void lookNow(ScheduledExecutorService watching) {
        try {
            watching.execute(watch::look);
        } catch (RejectedExecutionException e) {
            log.debug("Source '{}' is no longer watched", source.name(), e);
        }
    }

    /** Does not wait. */
    void stop() {
        Started running = started;
        if (running != null) {
            running.watching().shutdown();
            running.runner().stop();
        }
    }

    void awaitStop(Duration limit) throws InterruptedException {
        Started running = started;
        if (running != null) {
            running.runner().awaitStop(limit);
        }
    }

    String name() {
        return source.name();
    }

    boolean hasTables() {
        return source.engine().isPostgres();
    }

    TableStore tables() {
        return source.store().tables();
    }

    Role role() {
        Started running = started;
        return running == null ? Role.STOPPED : running.runner().role();
    }

    /** Why it is down; none if it is up. */
    List<String> problems() {
        Started running = started;
        if (running == null || running.runner().role() == Role.STOPPED) {
            return List.of("The source is not started in this instance");
        }
        return Stream.concat(Stream.ofNullable(running.runner().ownProblem()), watch.report().problems().stream())
                .distinct()
                .toList();
    }

    Report report() {
        return watch.report();
    }

    /** The messages that this instance has stored. */
    long published() {
        return published.get();
    }

    /** Null before the first change. */
    @Nullable
    Duration ageOfLastChange() {
        Instant last = report().lastChange();
        return last == null ? null : Duration.between(last, source.clock().instant());
    }
}
