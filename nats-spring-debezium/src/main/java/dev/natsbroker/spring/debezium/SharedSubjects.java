package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.debezium.StateStore.Stored;
import dev.natsbroker.spring.debezium.resync.StoredRow;
import dev.natsbroker.spring.debezium.resync.StreamReader;
import dev.natsbroker.spring.debezium.resync.StreamReader.Page;
import dev.natsbroker.spring.debezium.resync.TableStates;
import dev.natsbroker.spring.support.Denials;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.function.SingletonSupplier;

/**
 * Tells the rows of a source from those of others that publish a table with the same prefixes, during one resync. A row's {@link ChangeOrigin} decides. Where
 * there is none, only the positions of the other sources show them. Used by the runner's thread; calls block.
 */
final class SharedSubjects {
    private static final Logger log = LoggerFactory.getLogger(SharedSubjects.class);

    private final Source source;
    private final String table;
    private final SingletonSupplier<ChangeOrigin> own;
    private final SingletonSupplier<List<String>> originsBeside = SingletonSupplier.of(this::readOriginsBeside);

    /** The sources whose positions the NATS user may not read. A user may be restricted to the keys of its own source. */
    private final Set<String> hidden = new HashSet<>();

    /** Whether each of the other sources that have read this database has lost its position. */
    private final Map<String, Boolean> areGone = new HashMap<>();

    /** The sources of other databases that have been logged. */
    private final Set<String> shards = new HashSet<>();

    SharedSubjects(Source source, String table) {
        this.source = source;
        this.table = table;
        this.own =
                SingletonSupplier.of(() -> Objects.requireNonNull(source.log().originOfChanges()));
    }

    /** A source that was gone may only have started over. */
    void refresh() {
        areGone.values().removeIf(isGone -> isGone);
    }

    /** False also if the row names no origin. A source that read this database and is gone counts as a former name of this one. */
    boolean isFromOtherSource(StoredRow row) {
        ChangeOrigin origin = originOf(row);
        if (origin == null || origin.source().equals(source.name())) {
            return false;
        }
        if (origin.database().equals(own.obtain().database())) {
            return !areGone.computeIfAbsent(origin.source(), this::isGone);
        }
        if (shards.add(origin.source())) {
            log.info(
                    "Source '{}' removes no row of {} that source '{}' has published from another database; if that is its former name, delete the outdated rows downstream",
                    source.name(),
                    table,
                    origin.source());
        }
        return true;
    }

    /** For a row of an earlier release: whether a shard with this database's name may have published it. */
    boolean isAmbiguous(StoredRow row) {
        String database = "database '" + source.engine().get("database.dbname") + "'";
        return originOf(row) == null && originsBeside.obtain().stream().anyMatch(origin -> origin.contains(database));
    }

    /** Whether a position that the user may read shows another source of the table. */
    boolean hasOtherSource() {
        return !originsBeside.obtain().isEmpty();
    }

    boolean hasHiddenSource() {
        originsBeside.obtain();
        return !hidden.isEmpty();
    }

    private static @Nullable ChangeOrigin originOf(StoredRow row) {
        return ChangeOrigin.fromHeader(row.header(ChangeOrigin.HEADER));
    }

    private boolean isGone(String other) {
        if (positionOf(other) == null && !hidden.contains(other)) {
            return true;
        }
        log.warn(
                "Source '{}' removes no row of {} that source '{}' has published from this database or a clone of it; if that is its former name, delete that key in the bucket '{}', allow the NATS user to read the key, and resync",
                source.name(),
                table,
                other,
                StateStore.BUCKET);
        return false;
    }

    /** Their {@link Position#origin origins}. Unlike a listing of keys, this needs no permission to create a consumer. */
    private List<String> readOriginsBeside() {
        return new StreamReader(source.jetStream(), StateStore.JSON)
                        .subjects("KV_" + StateStore.BUCKET, "$KV." + StateStore.BUCKET + ".*", Page.BEFORE_FIRST)
                        .subjects()
                        .stream()
                        .map(subject -> subject.substring(subject.lastIndexOf('.') + 1))
                        .filter(other -> !other.equals(source.name()))
                        .map(this::originBeside)
                        .filter(Objects::nonNull)
                        .toList();
    }

    private @Nullable String originBeside(String other) {
        Position position = positionOf(other);
        String subjects =
                source.settings().subjectPrefix() + "." + source.engine().get("topic.prefix") + ".>";
        if (position == null || !position.origin().endsWith(" " + subjects)) {
            return null;
        }
        TableStates states = source.store().of(other).tables().read(); // release 0.5.0 stores none
        if (!states.epoch().isEmpty() && !states.tables().containsKey(table)) {
            return null;
        }
        log.warn(
                "Source '{}' removes no row of {} that may be from source '{}'; give each its own topic.prefix, or, if that source is gone, delete its key in the bucket '{}' and resync",
                source.name(),
                table,
                other,
                StateStore.BUCKET);
        return position.origin();
    }

    /** Null if the source has none, or is hidden. */
    private @Nullable Position positionOf(String other) {
        try {
            Stored stored = source.store().of(other).read();
            return stored == null ? null : stored.state().position();
        } catch (NatsException e) {
            if (source.jetStream().execute(connection -> Denials.wasRequestDenied(connection, other))) {
                hidden.add(other);
                return null;
            }
            throw e;
        }
    }
}
