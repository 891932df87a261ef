package dev.natsbroker.spring.listener.kv;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.bucket.ResumingWatch;
import dev.natsbroker.spring.client.ThreadContext;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.kv.BucketEntry;
import dev.natsbroker.spring.kv.BucketWatch;
import dev.natsbroker.spring.kv.BucketWatcher;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.listener.AbstractNatsListenerContainer;
import dev.natsbroker.spring.listener.CurrentHandler;
import dev.natsbroker.spring.listener.ListenerExecutionException;
import dev.natsbroker.spring.listener.ListenerHandler;
import dev.natsbroker.spring.listener.ListenerInterceptors;
import dev.natsbroker.spring.listener.ListenerInvoker;
import dev.natsbroker.spring.listener.ListenerState;
import dev.natsbroker.spring.listener.jetstream.StartupFailurePolicy;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.result.Results;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.support.converter.SchemaWait;
import io.nats.client.Connection;
import io.nats.client.api.KeyValueWatchOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Watches a bucket and calls a handler for each change, one at a time and in order. The watch resumes where it left off after a connection
 * loss or broker outage. A change is delivered once: a handler failure is reported but not retried.
 *
 * <p>While paused, the container blocks the watch; pending changes are delivered on resume.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class KeyValueListenerContainer extends AbstractNatsListenerContainer {
    private static final Logger log = OneLineLogger.of(KeyValueListenerContainer.class);

    private final KeyValueListenerOptions options;
    private final ListenerInvoker invoker;
    private final NatsClock clock;
    private final KeyValueBucket<byte[]> bucket;
    private final ReentrantLock gate = new ReentrantLock();
    private final Condition opened = gate.newCondition();
    private @Nullable ListenerInterceptors interceptors;
    private volatile @Nullable Run run;

    /** Creates a stopped container. */
    public KeyValueListenerContainer(
            String id,
            NatsConnectionFactory connectionFactory,
            KeyValueListenerOptions options,
            ListenerHandler handler,
            @Nullable Duration timeout) {
        super(id, connectionFactory, options.autoStartup(), options.shutdownTimeout());
        this.options = options;
        this.clock = connectionFactory.getClock();
        this.invoker = new ListenerInvoker(id, handler, timeout, true);
        this.bucket =
                new KeyValueTemplate(connectionFactory, new PayloadConverters()).bucket(options.bucket(), byte[].class);
    }

    /** Sets what surrounds each call; call it before the container starts. */
    public void setInterceptors(@Nullable ListenerInterceptors interceptors) {
        this.interceptors = interceptors;
    }

    /** The state between one start and stop. */
    private static final class Run {
        private final CountDownLatch stopped = new CountDownLatch(1);
        private volatile @Nullable BucketWatch watch;

        /** Why there is no watch yet. */
        private volatile @Nullable NatsException failure;

        /** When the running call began; null between calls. */
        private volatile @Nullable Long callBegan;

        private boolean isStopped() {
            return stopped.getCount() == 0;
        }
    }

    @Override
    protected void doStart(Connection connection) {
        Run started = new Run();
        run = started;
        try {
            watch(started);
        } catch (NatsException e) {
            if (options.startupFailurePolicy() != StartupFailurePolicy.RETRY) {
                throw e;
            }
            log.warn(
                    "Listener '{}' cannot watch bucket '{}' and tries again every {}: {}",
                    getId(),
                    options.bucket(),
                    options.retryInterval(),
                    e.getMessage());
            started.failure = e;
            publishFailure(e);
            clock.execute("nats-watch-" + getId(), () -> watchLater(started));
        }
    }

    private void watch(Run started) {
        List<String> keys = options.keys().stream().map(SubjectPattern::subject).toList();
        BucketWatch watch =
                bucket.watch(keys, new Watcher(started), options.watch().toArray(KeyValueWatchOption[]::new));
        if (watch instanceof ResumingWatch own) {
            own.leaveConsumersToServer();
        }
        started.watch = watch;
        if (started.isStopped()) {
            watch.close();
        }
    }

    private void watchLater(Run started) {
        try {
            while (!clock.awaitUntil(clock.deadlineAfter(options.retryInterval()), started.stopped::await)) {
                try {
                    watch(started);
                    log.info("Listener '{}' watches bucket '{}'", getId(), options.bucket());
                    return;
                } catch (NatsException e) {
                    started.failure = e;
                    log.debug("Listener '{}' still cannot watch bucket '{}'", getId(), options.bucket(), e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    protected boolean isFatal() {
        return options.startupFailurePolicy() != StartupFailurePolicy.CONTINUE;
    }

    @Override
    protected void doStop(Duration limit) {
        Run running = run;
        if (running == null) {
            return;
        }
        running.stopped.countDown();
        BucketWatch watch = running.watch;
        if (watch != null) {
            watch.close();
        }
        signal();
        awaitHandler(limit);
    }

    /** The gate is held while a handler runs. */
    private void awaitHandler(Duration limit) {
        try {
            if (!clock.awaitUntil(clock.deadlineAfter(limit), gate::tryLock)) {
                log.warn("The handler of listener '{}' did not finish within {} and is interrupted", getId(), limit);
                invoker.interruptAll();
                return;
            }
            gate.unlock();
        } catch (InterruptedException e) {
            invoker.interruptAll();
            Thread.currentThread().interrupt();
        }
    }

    @Override
    protected void doPause() {
        // the next change waits at the gate
    }

    @Override
    protected void doResume() {
        signal();
    }

    private void signal() {
        // on a separate thread: a handler may hold the gate for a long time, while signaling needs it only briefly
        clock.execute("nats-gate-" + getId(), () -> {
            gate.lock();
            try {
                opened.signalAll();
            } finally {
                gate.unlock();
            }
        });
    }

    private void handle(Run running, BucketEntry<byte[]> entry) {
        gate.lock();
        try {
            while (isPaused() && !running.isStopped()) {
                opened.await();
            }
            if (!running.isStopped() && getState() != ListenerState.STOPPING) {
                running.callBegan = clock.nanoTime();
                call(running, new BucketMessage(entry, patternOf(entry.key())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            running.callBegan = null;
            gate.unlock();
        }
    }

    private @Nullable SubjectPattern patternOf(String key) {
        for (SubjectPattern pattern : options.keys()) {
            if (pattern.hasVariables() && pattern.matches(key)) {
                return pattern;
            }
        }
        return null;
    }

    private void call(Run running, BucketMessage message) {
        counters.countReceived();
        ThreadContext context = ThreadContext.beforeCall();
        try {
            CurrentHandler.of(this).run(() -> handle(running, message));
        } finally {
            context.restore();
        }
    }

    private void handle(Run running, BucketMessage message) {
        try {
            SchemaWait.run(() -> intercept(message), () -> !running.isStopped());
            counters.countProcessed();
        } catch (Throwable e) { // including errors: the watch must continue
            counters.countFailed();
            report(message, e);
        }
    }

    private void intercept(BucketMessage message) throws Exception {
        if (interceptors == null) {
            invoke(message);
            return;
        }
        try {
            interceptors.around(message.asStored(), () -> invoke(message));
        } finally {
            Thread.interrupted(); // an interceptor's flag must not end the watch
        }
    }

    private void invoke(BucketMessage message) throws Exception {
        if (invoker.invoke(message) instanceof CompletionStage<?> stage) {
            Results.await(stage.toCompletableFuture());
        }
    }

    private void report(BucketMessage message, Throwable cause) {
        ListenerExecutionException failure = new ListenerExecutionException(getId(), message.getSubject(), cause);
        try {
            if (options.errorHandler() != null) {
                options.errorHandler().handleError(message, failure);
                return;
            }
        } catch (Exception e) {
            if (e != failure && e != cause) {
                failure.addSuppressed(e);
            }
        }
        log.error("{}", failure.getMessage(), failure);
    }

    @Override
    protected @Nullable String receiveFailure() {
        Run running = run;
        if (running == null) {
            return null;
        }
        BucketWatch watch = running.watch;
        NatsException failure = watch == null ? running.failure : watch.getInterruption();
        return failure == null ? null : failure.getMessage();
    }

    @Override
    protected Duration longestCall() {
        Run running = run;
        Long began = running == null ? null : running.callBegan;
        return began == null ? Duration.ZERO : Duration.ofNanos(clock.nanoTime() - began);
    }

    @Override
    public String getKind() {
        return "kv";
    }

    @Override
    public List<String> getSources() {
        return List.of(options.bucket());
    }

    /** Receives changes from the watch. */
    private final class Watcher implements BucketWatcher<byte[]> {
        private final Run running;

        Watcher(Run running) {
            this.running = running;
        }

        @Override
        public void onEntry(BucketEntry<byte[]> entry) {
            handle(running, entry);
        }
    }
}
