package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.debezium.Position.Offset;
import dev.natsbroker.spring.debezium.PostgresDatabase.Facts;
import dev.natsbroker.spring.debezium.PostgresDatabase.Slot;
import dev.natsbroker.spring.debezium.catalog.Catalog;
import dev.natsbroker.spring.debezium.resync.Markers;
import dev.natsbroker.spring.debezium.resync.TableStates;
import dev.natsbroker.spring.debezium.resync.TableStore;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.unit.DataSize;

/**
 * PostgreSQL's log, as read through a replication slot.
 *
 * <p>Design note: the engine never gets the offsets that it has made, only the end of a transaction, and the source skips what it has stored already.
 * Debezium would go on after the row of an offset, and so lose the create for a new key when only the delete was stored. After an interrupted snapshot it
 * would go on at the second snapshot, and so lose the deletes of rows that the first has published.
 */
final class PostgresLog implements ChangeLog {
    private static final Logger log = LoggerFactory.getLogger(PostgresLog.class);
    private static final Duration SILENCE_MIN = Duration.ofMinutes(1);

    private static final String TESTED_DEBEZIUM = "3.8.0.Final";
    private static final String UNDEFINED_OBJECT = "42704";

    // The members of the connector's offsets.
    private static final String LSN = "lsn";
    private static final String COMMIT = "lsn_commit";
    private static final String ROW = "lsn_events_processed";
    private static final String TRANSACTION = "txId";
    private static final String COMMIT_TIME = "ts_usec";
    private static final String SNAPSHOT = "snapshot";
    private static final String INCREMENTAL_SNAPSHOT = "incremental_snapshot";

    private final String source;
    private final String subjects;
    private final EngineProperties engine;
    private final TableStore tables;
    private final PostgresDatabase database;
    private final DataSize slotSizeMax;
    private final Duration silenceMax;

    /** Whether the position moves also while the tables are idle. */
    private final boolean writesHeartbeats;

    PostgresLog(String source, String subjects, EngineProperties engine, DataSize slotSizeMax, TableStore tables) {
        requireTested(source, "debezium-connector-postgres", io.debezium.connector.postgresql.Module.version());
        requireTested(source, "debezium-connector-common", io.debezium.Module.version());
        this.engine = engine;
        this.tables = tables;
        this.source = source;
        this.subjects = subjects;
        this.database = new PostgresDatabase(source, engine);
        this.slotSizeMax = slotSizeMax;
        this.writesHeartbeats = !engine.get("heartbeat.action.query").isBlank();
        this.silenceMax =
                Collections.max(List.of(SILENCE_MIN, engine.heartbeatInterval().multipliedBy(3)));
    }

    /** Minor releases have changed how values are decoded, which only a database can show. */
    static void requireTested(String source, String artifact, String version) {
        if (version.equals(TESTED_DEBEZIUM)) {
            return;
        }
        String problem = "Source '" + source
                + "' relies on internals of Debezium, and may fail or publish wrong values with the untested "
                + artifact + " " + version + "; use " + TESTED_DEBEZIUM + ", which nats-broker-bom sets";
        if (!version.startsWith(TESTED_DEBEZIUM.replaceFirst("\\d+\\.Final", ""))) {
            throw new IllegalStateException(problem);
        }
        log.warn("{}", problem);
    }

    @Override
    public List<String> exclusiveResources() {
        return List.of(
                "the subjects " + subjects,
                "the replication slot '" + database.slotName() + "' at " + database.address());
    }

    @Override
    public Position beginning() {
        Facts facts = database.facts();
        return Position.beginning(originOf(facts), facts.timeline());
    }

    @Override
    public void requireOwn(Position saved) {
        ChangeLog.requireOrigin(source, originOf(database.facts()), saved);
    }

    private String originOf(Facts facts) {
        return "the slot '" + database.slotName() + "' of " + facts.identity() + " for the subjects " + subjects;
    }

    @Override
    public ChangeOrigin originOfChanges() {
        return ChangeOrigin.of(source, database.facts().identity());
    }

    @Override
    public Position resume(SourceState state) {
        Facts facts = database.facts();
        Position saved = state.position();
        if (saved.offsets().isEmpty()) {
            if (state.lastChange() != null) {
                slotOf(facts); // it has the deletes of the rows that an interrupted snapshot has published
            }
            return saved.timeline().equals(facts.timeline())
                    ? saved
                    : Position.beginning(saved.origin(), facts.timeline());
        }
        Offset offset = saved.offsets().get(0);
        long position = number(offset.offset(), COMMIT);
        long confirmed = slotOf(facts).confirmed();
        if (confirmed > position) {
            throw lost("The replication slot '" + database.slotName() + "' is at " + text(confirmed)
                    + ", ahead of the saved position " + text(position)
                    + ": another program has read from it, it was created again, or the bucket was restored");
        }
        if (!saved.timeline().equals(facts.timeline())) {
            log.warn(
                    "Source '{}' goes on at its slot, and may repeat changes: the database has a new timeline, on which the saved position {} may mean other changes",
                    source,
                    text(position));
            return Position.beginning(saved.origin(), facts.timeline())
                    .with(offsetAt(offset.partition(), confirmed, offset.offset()));
        }
        if (position > facts.end()) {
            String behind =
                    "The database's log ends at " + text(facts.end()) + ", before the saved position " + text(position);
            throw facts.isStandby() ? new NatsException(behind + ": the standby is behind") : restored(behind);
        }
        if (confirmed < position
                && wasSavedBefore(offset, facts.started())
                && database.lacksCommit(text(position), facts.started())) {
            throw restored("The database's log has other transactions at the saved position " + text(position));
        }
        return saved;
    }

    /** By the database's own clock. A restore needs a restart, and takes the slot back to before what it has lost. */
    private static boolean wasSavedBefore(Offset offset, Instant restart) {
        long micros = number(offset.offset(), COMMIT_TIME);
        return micros > 0 && Instant.EPOCH.plus(micros, ChronoUnit.MICROS).isBefore(restart);
    }

    private NatsException restored(String evidence) {
        return new LostPositionException(evidence + ": the database was restored. " + StateStore.howToGoOn(source));
    }

    private Slot slotOf(Facts facts) {
        Slot slot = facts.slot();
        if (slot == null) {
            throw lost("The replication slot '" + database.slotName()
                    + "' is missing, and with it the changes since the saved position");
        }
        if (slot.isInvalid()) {
            throw lost("PostgreSQL has removed log that the replication slot '" + database.slotName()
                    + "' needs; drop the slot");
        }
        return slot;
    }

    private NatsException lost(String what) {
        return new LostPositionException(what + ". " + StateStore.howToGoOn(source), false);
    }

    /** A position in a new epoch. If only a stream was lost, the slot still has changes that no resync could bring, such as the deletes of that stream's rows. */
    Position earliestAfter(SourceState lost) {
        try {
            return resume(lost).offsets().stream()
                    .findFirst()
                    .map(beginning()::with)
                    .orElseGet(this::beginning);
        } catch (LostPositionException e) {
            return end();
        }
    }

    /** A position at the end of the log, in a new epoch. Creates the slot if that is gone. */
    Position end() {
        database.maintainPublication();
        database.provideSlot(engine.get("plugin.name"), Boolean.parseBoolean(engine.get("slot.failover")));
        Facts facts = database.facts();
        return beginning()
                .with(offsetAt(
                        Map.of("server", engine.get("topic.prefix")),
                        Math.max(facts.end(), slotOf(facts).confirmed()),
                        Map.of()));
    }

    /** Before PostgreSQL 18, a slot never gets past a change that was made while its publication did not exist. */
    boolean isWithoutPublication(NatsException failure) {
        return NestedExceptionUtils.getMostSpecificCause(failure) instanceof SQLException cause
                && UNDEFINED_OBJECT.equals(cause.getSQLState())
                && String.valueOf(cause.getMessage()).contains("pgoutput")
                && String.valueOf(cause.getMessage()).contains(database.publicationName());
    }

    PostgresDatabase database() {
        return database;
    }

    /** An LSN behind all that is committed. A marker follows it, if the database lets the source write one. */
    long markEnd() {
        long end = database.insertPosition();
        try {
            database.query(Markers.STATEMENT, ResultSet::next);
        } catch (NatsException e) {
            log.debug("Source '{}' cannot write a marker, and waits for the next change", source, e);
        }
        return end;
    }

    /** Transactions come in the order of their commits, so all that were committed before this LSN have come before the record. */
    static long reachedBy(SourceRecord record) {
        Map<String, ?> offset = record.sourceOffset();
        return isStreamed(offset) ? Math.max(number(offset, LSN), number(offset, COMMIT)) : 0;
    }

    /** The first record after the first snapshot. The slot has all changes since the first attempt at that snapshot. */
    @Override
    public @Nullable Position restartAt(Position current, SourceRecord record) {
        Map<String, ?> offset = record.sourceOffset();
        if (!current.offsets().isEmpty() || offset.containsKey(SNAPSHOT) || !offset.containsKey(LSN)) {
            return null;
        }
        return current.with(
                offsetAt(record.sourcePartition(), slotOf(database.facts()).confirmed(), Map.of()));
    }

    @Override
    public @Nullable Offset offsetOf(SourceRecord record) {
        Map<String, ?> offset = record.sourceOffset();
        return isStreamed(offset) ? offsetAt(record.sourcePartition(), number(offset, COMMIT), offset) : null;
    }

    private static boolean isStreamed(Map<String, ?> offset) {
        return !offset.containsKey(SNAPSHOT) && offset.containsKey(COMMIT);
    }

    private static Offset offsetAt(Map<String, ?> partition, long commit, Map<String, ?> progress) {
        Map<String, Object> offset = new TreeMap<>(progress);
        offset.keySet().removeIf(member -> !member.startsWith(INCREMENTAL_SNAPSHOT) && !member.equals(COMMIT_TIME));
        offset.put(LSN, commit);
        offset.put(COMMIT, commit);
        return new Offset(partition, offset);
    }

    @Override
    public @Nullable LogPlace placeOf(SourceRecord record) {
        String operation = Envelopes.operationOf(record);
        if (operation == null && record.value() != null) {
            throw new NatsException(
                    "A record for '" + record.topic()
                            + "' is not Debezium's envelope, so a change cannot be told from a row of a snapshot; remove the transform that unwraps it");
        }
        Map<String, ?> offset = record.sourceOffset();
        if (!isStreamed(offset) || Envelopes.READ.equals(operation)) {
            return null;
        }
        // A logical message has the row count of the change before it, and the LSN of the one after it.
        long row = Envelopes.MESSAGE.equals(operation) ? 0 : number(offset, ROW);
        return new LogPlace(number(offset, COMMIT), number(offset, TRANSACTION), number(offset, LSN), row, 0);
    }

    private static long number(Map<String, ?> offset, String member) {
        return offset.get(member) instanceof Number number ? number.longValue() : 0;
    }

    @Override
    public Inspection inspect(@Nullable SourceState state, Instant now) {
        Facts facts = database.facts();
        Slot slot = facts.slot();
        Long retained = slot == null ? null : slot.retainedBytes();
        List<String> problems = new ArrayList<>();
        if (retained != null && retained > slotSizeMax.toBytes()) {
            problems.add(
                    "PostgreSQL keeps " + retained + " bytes of log for the replication slot '" + database.slotName()
                            + "', more than the " + slotSizeMax.toBytes()
                            + " of max-slot-size: the source is behind or has stopped, or a transaction has been open for long");
        }
        Catalog catalog = database.catalog();
        problems.addAll(catalog.problems());
        Map<String, ?> details = Map.of();
        if (state != null) {
            TableStates states = tables.read();
            problems.addAll(states.problems(source, catalog));
            details = states.details(catalog, state.position().epoch());
            ChangeLog.requireOrigin(source, originOf(facts), state.position());
            if (writesHeartbeats && !facts.isStandby()) {
                silence(Duration.between(state.advanced(), now)).ifPresent(problems::add);
            }
        }
        return new Inspection(retained, problems.isEmpty() ? null : String.join(". ", problems), details);
    }

    private Optional<String> silence(Duration silence) {
        return silence.compareTo(silenceMax) <= 0
                ? Optional.empty()
                : Optional.of("No instance has got a change or a heartbeat from the database for " + silence.toSeconds()
                        + " s; see the log of the instance that runs the source");
    }

    private static String text(long lsn) {
        return "%X/%X".formatted(lsn >>> 32, lsn & 0xFFFFFFFFL);
    }
}
