package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.NatsException;
import io.debezium.embedded.Connect;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.DebeziumEngine.RecordCommitter;
import io.debezium.engine.RecordChangeEvent;
import io.debezium.engine.format.ChangeEventFormat;
import io.debezium.engine.spi.OffsetCommitPolicy;
import java.io.IOException;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/** One run of Debezium's engine, which cannot be started again. */
final class Engine {
    private static final Logger log = LoggerFactory.getLogger(Engine.class);
    private static final long CHECK_PERIOD_MILLIS = 100;

    /** Takes the engine's records, on the engine's thread. */
    interface Handler {
        /** @throws StopEngineException to end the run */
        void handle(List<SourceRecord> records);

        /** Whether the database may discard its log up to this record, once it is handled. */
        boolean isCheckpoint(SourceRecord record);
    }

    /** Works beside the engine, on the thread that waits for it. */
    interface Companion {
        /** Returns whether it has more to do at once. It must return soon once the engine no longer runs. */
        boolean work(BooleanSupplier isRunning);
    }

    private final String source;
    private final Handler handler;
    private final DebeziumEngine<RecordChangeEvent<SourceRecord>> engine;
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Held during a batch. Closing the engine interrupts its thread, and the batch would then be repeated. */
    private final Lock handling = new ReentrantLock();

    private volatile @Nullable Throwable failure;

    Engine(String source, Properties properties, Handler handler) {
        this.source = source;
        this.handler = handler;
        this.engine = DebeziumEngine.create(ChangeEventFormat.of(Connect.class))
                .using(properties)
                .using(OffsetCommitPolicy.always())
                .using((boolean succeeded, String message, Throwable error) -> failure = error)
                .notifying(this::handle)
                .build();
    }

    /**
     * Runs it until the handler ends it, or it is no longer wanted.
     *
     * @throws NatsException if it has failed
     */
    void runWhile(BooleanSupplier isWanted, Companion companion) throws InterruptedException {
        new FreshThreads("nats-source-" + source + "-engine-")
                .newThread(this::run)
                .start();
        boolean isBusy = false;
        while (!ended.await(isBusy ? 0 : CHECK_PERIOD_MILLIS, TimeUnit.MILLISECONDS)) {
            isBusy = isWanted.getAsBoolean() && companion.work(() -> ended.getCount() > 0 && isWanted.getAsBoolean());
            if (!isWanted.getAsBoolean()) {
                tryClose();
            }
        }
        Throwable error = failure;
        if (error != null && isWanted.getAsBoolean()) {
            throw error instanceof NatsException own
                    ? own
                    : new NatsException(
                            "Debezium has stopped: " + NestedExceptionUtils.getMostSpecificCause(error), error);
        }
    }

    private void run() {
        try {
            engine.run();
        } finally {
            ended.countDown();
        }
    }

    private void tryClose() {
        if (!handling.tryLock()) {
            return;
        }
        try {
            engine.close();
        } catch (IllegalStateException | IOException e) {
            log.debug("The engine of source '{}' is starting or stopping, and cannot be closed now", source, e);
        } finally {
            handling.unlock();
        }
    }

    private void handle(
            List<RecordChangeEvent<SourceRecord>> events, RecordCommitter<RecordChangeEvent<SourceRecord>> committer)
            throws InterruptedException {
        handling.lockInterruptibly();
        try {
            handler.handle(events.stream().map(RecordChangeEvent::record).toList());
            for (RecordChangeEvent<SourceRecord> event : events) {
                if (handler.isCheckpoint(event.record())) {
                    committer.markProcessed(event);
                }
            }
            committer.markBatchFinished();
        } finally {
            handling.unlock();
        }
    }
}
