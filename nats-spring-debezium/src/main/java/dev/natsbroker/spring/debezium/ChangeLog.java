package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.debezium.Position.Offset;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** What a source knows of its database's log. Implementations are thread-safe; calls may block, and throw {@link NatsException}. */
interface ChangeLog {
    /**
     * What a look at the database has shown.
     *
     * @param retainedBytes the log that the database keeps for this source; null if that is not known
     * @param tables details for the health
     */
    record Inspection(
            @Nullable Long retainedBytes, @Nullable String problem, Map<String, ?> tables) {
        static final Inspection NONE = new Inspection(null, null);

        public Inspection(@Nullable Long retainedBytes, @Nullable String problem) {
            this(retainedBytes, problem, Map.of());
        }
    }

    /** What no two sources may share. */
    List<String> exclusiveResources();

    /** The position of a source that has never run. */
    Position beginning();

    /** Fails if the position is that of another database, or of other subjects. */
    void requireOwn(Position saved);

    /** What the source's messages name as their origin; null if no resync needs that. */
    @Nullable
    ChangeOrigin originOfChanges();

    /** Where the engine goes on. Fails if the database no longer has all changes after the saved position. */
    Position resume(SourceState saved);

    /** The position at which a new engine is to go on, in place of the one that has sent this record; null if that one may go on. */
    @Nullable
    Position restartAt(Position current, SourceRecord record);

    /** The offset to save when this record is stored; null if the engine cannot go on from there. */
    @Nullable
    Offset offsetOf(SourceRecord record);

    /** The place of the first message for this record's row; null if the record cannot be recognized when it is read again. */
    @Nullable
    LogPlace placeOf(SourceRecord record);

    /** @param state null if the source has never run */
    Inspection inspect(@Nullable SourceState state, Instant now);

    static void requireOrigin(String source, String origin, Position saved) {
        if (!saved.origin().equals(origin)) {
            throw new NatsException("The saved position is that of " + saved.origin() + ", but the source reads "
                    + origin + ". If another application has a source '" + source + "', give this one another name. "
                    + StateStore.howToStartOver(source));
        }
    }
}
