package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.debezium.Position.Offset;
import io.debezium.engine.StopEngineException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.connect.source.SourceRecord;

/** Stores the records of one run of an engine, and saves the position behind them. Used by the engine's thread, and by a resync that holds it. */
final class Capture implements Engine.Handler {
    /** The source for which it runs. */
    interface Owner {
        boolean isWanted();

        /** Reports the failure, and waits until the next attempt is due. */
        void failed(RuntimeException failure);

        /** Called when a position is saved, with the number of messages before it. */
        void saved(int messages);
    }

    /** Sees each batch before and after it is stored. */
    interface Gate {
        Gate OPEN = new Gate() {};

        /** The messages that must not be published. It is asked again before each attempt. */
        default Set<ChangeMessage> withheld(Map<ChangeMessage, SourceRecord> batch) {
            return Set.of();
        }

        /** Called when the position behind the last record is saved. */
        default void stored(Map<ChangeMessage, SourceRecord> batch, SourceRecord last) {}
    }

    /** Fair, so that a busy engine and a resync take turns. */
    private final Lock turn = new ReentrantLock(true);

    private final Gate gate;
    private final ChangeLog log;
    private final Checkpoint checkpoint;
    private final ChangeMessages messages;
    private final ChangePublisher publisher;
    private final Owner owner;

    /** Whether the engine still sends again what the saved position covers. */
    private boolean isRepeating = true;

    Capture(
            ChangeLog log,
            Checkpoint checkpoint,
            ChangeMessages messages,
            ChangePublisher publisher,
            Gate gate,
            Owner owner) {
        this.gate = gate;
        this.log = log;
        this.checkpoint = checkpoint;
        this.messages = messages;
        this.publisher = publisher;
        this.owner = owner;
    }

    @Override
    public void handle(List<SourceRecord> records) {
        for (int from = 0; from < records.size(); from += ChangePublisher.BATCH_MAX) {
            turn.lock();
            try {
                handleBatch(records.subList(from, Math.min(records.size(), from + ChangePublisher.BATCH_MAX)));
            } finally {
                turn.unlock();
            }
        }
    }

    @Override
    public boolean isCheckpoint(SourceRecord record) {
        return log.offsetOf(record) != null;
    }

    /** Runs the work between two batches. Returns false if the current one does not end in time. */
    boolean tryHold(Duration wait, Runnable work) throws InterruptedException {
        if (!turn.tryLock(wait.toMillis(), TimeUnit.MILLISECONDS)) {
            return false;
        }
        try {
            work.run();
            return true;
        } finally {
            turn.unlock();
        }
    }

    /** Stores messages that are not from the log, while it is held. They count as changes, or a long copy would look like a silent database. */
    void storeBeside(List<ChangeMessage> batch) {
        if (!owner.isWanted()) {
            throw new CancellationException();
        }
        checkpoint.advance(
                checkpoint.state().position(),
                publisher.publish(new LinkedHashSet<>(batch)),
                batch.get(0).time());
        owner.saved(batch.size());
    }

    String epoch() {
        return checkpoint.state().position().epoch();
    }

    private void handleBatch(List<SourceRecord> records) {
        Position position = checkpoint.state().position();
        Map<ChangeMessage, SourceRecord> batch = new LinkedHashMap<>();
        for (SourceRecord record : records) {
            Position restart = log.restartAt(position, record);
            if (restart != null) {
                store(batch, restart, record);
                throw new StopEngineException("The source goes on with a new engine");
            }
            position = add(record, position, batch);
        }
        store(batch, position, records.get(records.size() - 1));
    }

    /** Returns the position behind the record. */
    private Position add(SourceRecord record, Position before, Map<ChangeMessage, SourceRecord> batch) {
        ChangeMessage message = messages.of(record);
        LogPlace place = message == null ? null : message.place();
        if (place != null) {
            isRepeating = isRepeating && before.covers(place);
            if (isRepeating) {
                return before;
            }
        }
        if (message != null) {
            batch.put(message, record);
        }
        Offset offset = log.offsetOf(record);
        Position after = offset == null ? before : before.with(offset);
        return place == null ? after : after.with(place);
    }

    /** What fails is repeated here: a new engine would begin a snapshot again. */
    private void store(Map<ChangeMessage, SourceRecord> batch, Position position, SourceRecord last) {
        Set<ChangeMessage> unstored = new LinkedHashSet<>(batch.keySet());
        while (owner.isWanted()) {
            try {
                batch.keySet().removeAll(gate.withheld(batch));
                unstored.retainAll(batch.keySet());
                Map<String, Long> streamEnds = publisher.publish(unstored);
                checkpoint.advance(
                        position,
                        streamEnds,
                        batch.keySet().stream()
                                .map(ChangeMessage::time)
                                .max(Comparator.naturalOrder())
                                .orElse(null));
                gate.stored(batch, last);
                owner.saved(batch.size());
                return;
            } catch (LostPositionException e) {
                throw e;
            } catch (RuntimeException e) {
                owner.failed(e);
            }
        }
        throw new StopEngineException("The source has stopped, or another instance has taken it over");
    }
}
