package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.debezium.StateStore.Stored;
import dev.natsbroker.spring.kv.RevisionMismatchException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A source's saved state, for the instance that runs the source. Changed by one thread at a time; calls block. */
final class Checkpoint {
    /** A problem is also over after this time without a failure, since the position of an idle database may not advance. */
    private static final Duration RECOVERY = Duration.ofSeconds(20);

    private final StateStore store;
    private final Clock clock;
    private final String writer = UUID.randomUUID().toString();
    private volatile Stored stored;
    private Instant lastFailure;
    private volatile boolean isClaimed = true;

    /** Writes the state once, so that the instance that ran the source before can no longer advance it. */
    Checkpoint(StateStore store, ChangeLog log, Clock clock) {
        this.store = store;
        this.clock = clock;
        this.lastFailure = clock.instant();
        Stored found = store.read();
        if (found == null) {
            this.stored = store.create(
                    new SourceState(log.beginning(), Map.of(), writer, clock.instant(), null, null, false));
            return;
        }
        SourceState old = found.state();
        log.requireOwn(old.position());

        this.stored = store.replace(
                found,
                new SourceState(
                        old.position(),
                        old.streamEnds(),
                        writer,
                        old.advanced(),
                        old.lastChange(),
                        old.problem(),
                        old.isLost()));
    }

    SourceState state() {
        return stored.state();
    }

    /** False once another instance has claimed the state, or an operator has deleted it. */
    boolean isClaimed() {
        return isClaimed;
    }

    /**
     * Saves a position. A batch alone does not end a problem, because a new engine reads again what came before the failure.
     *
     * @param lastChange the time of the last change that was stored since the last call; null if there was none
     */
    void advance(Position position, Map<String, Long> streamEnds, @Nullable Instant lastChange) {
        SourceState old = state();
        Instant now = clock.instant();
        boolean hasMoved = !position.equals(old.position());
        boolean hasRecovered = hasMoved || now.isAfter(lastFailure.plus(RECOVERY));
        write(new SourceState(
                position,
                streamEnds,
                writer,
                hasMoved || lastChange != null ? now : old.advanced(),
                lastChange == null ? old.lastChange() : lastChange,
                hasRecovered ? null : old.problem(),
                false));
    }

    void report(String problem, boolean isLost) {
        SourceState old = state();
        lastFailure = clock.instant();
        write(new SourceState(
                old.position(), old.streamEnds(), writer, old.advanced(), old.lastChange(), problem, isLost));
    }

    private void write(SourceState state) {
        try {
            stored = store.replace(stored, state);
        } catch (RevisionMismatchException | BucketNotFoundException e) {
            // A write whose answer was lost has changed the revision too.
            Stored found = store.read();
            isClaimed = found != null && found.state().writer().equals(writer);
            if (found == null || !isClaimed) {
                throw new NatsException("The position was deleted, or another instance has taken it over", e);
            }
            stored = store.replace(found, state);
        }
    }
}
