package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.debezium.Position.Offset;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * The log of any connector but PostgreSQL's. Its offsets are saved as they are, and identify no change: a repeat does little harm, but a change that is
 * taken for another is lost.
 *
 * @param subjects what the subjects of the source begin with
 */
record OpaqueLog(String source, String connector, String subjects) implements ChangeLog {
    private String origin() {
        return connector + " for the subjects " + subjects;
    }

    @Override
    public List<String> exclusiveResources() {
        return List.of("the subjects " + subjects);
    }

    @Override
    public Position beginning() {
        return Position.beginning(origin(), "");
    }

    @Override
    public void requireOwn(Position saved) {
        ChangeLog.requireOrigin(source, origin(), saved);
    }

    @Override
    public @Nullable ChangeOrigin originOfChanges() {
        return null;
    }

    @Override
    public Position resume(SourceState saved) {
        return saved.position();
    }

    @Override
    public @Nullable Position restartAt(Position current, SourceRecord record) {
        return null;
    }

    @Override
    public @Nullable Offset offsetOf(SourceRecord record) {
        boolean hasOffset = record.sourcePartition() != null && record.sourceOffset() != null;
        return hasOffset ? new Offset(record.sourcePartition(), record.sourceOffset()) : null;
    }

    @Override
    public @Nullable LogPlace placeOf(SourceRecord record) {
        return null;
    }

    @Override
    public Inspection inspect(@Nullable SourceState state, Instant now) {
        if (state != null) {
            requireOwn(state.position());
        }
        return Inspection.NONE;
    }
}
