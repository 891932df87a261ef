package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.json.JsonName;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A stream in the catalog. Its consumers are not in the catalog, but in its store.
 *
 * @param account the name of its account
 * @param created when it was created
 * @param config its configuration
 * @param assignment where it is stored
 * @param move its move in progress, or null
 * @param evacuated the servers that it has to leave as soon as there are others
 */
public record StreamRecord(
        String account,
        Instant created,
        StreamConfig config,
        @JsonName("site") Assignment assignment,
        @Nullable Move move,
        List<String> evacuated) {
    /** A server is dropped from the evacuated list once the stream has left it. Older catalogs have no such list. */
    public StreamRecord {
        evacuated = Objects.requireNonNullElse(evacuated, List.<String>of()).stream()
                .filter(server -> assignment.servers().contains(server)
                        || move != null && move.target().servers().contains(server))
                .distinct()
                .toList();
    }

    /** A stream that may stay on its servers. */
    public StreamRecord(
            String account, Instant created, StreamConfig config, Assignment assignment, @Nullable Move move) {
        this(account, created, config, assignment, move, List.of());
    }

    /** Its name in the cluster. */
    public StreamKey key() {
        return new StreamKey(account, config.name());
    }

    /** The revision that has frozen it for the end of its move; 0 if it may run. */
    public long frozenAt() {
        return move == null ? 0 : move.frozenAt();
    }

    /** Whether it is moving to another group of the same servers; see {@link Move#inPlace}. */
    public boolean movesInPlace() {
        return move != null && move.inPlace();
    }

    /** Whether it is frozen for exports; see {@link Move#isExporting}. */
    public boolean isExporting() {
        return move != null && move.isExporting();
    }

    /** Whether the target of its move shares the files of its replica on a server. */
    public boolean sharesFilesOn(String server) {
        return move != null
                && (move.isExporting() || move.exportedAt() != 0)
                && assignment.servers().contains(server);
    }

    /** Its current assignment, and the target of its move. */
    public List<Assignment> assignments() {
        return move == null ? List.of(assignment) : List.of(assignment, move.target());
    }

    /** The target of its move, or else its current assignment. */
    Assignment destination() {
        return move == null ? assignment : move.target();
    }

    StreamRecord with(StreamConfig changed) {
        return new StreamRecord(account, created, changed, assignment, move, evacuated);
    }

    StreamRecord moving(@Nullable Move changed) {
        return new StreamRecord(account, created, config, assignment, changed, evacuated);
    }

    StreamRecord arrivedAt(Assignment target) {
        return new StreamRecord(account, created, config, target, null, evacuated);
    }

    StreamRecord leaving(List<String> servers) {
        return new StreamRecord(account, created, config, assignment, move, servers);
    }
}
