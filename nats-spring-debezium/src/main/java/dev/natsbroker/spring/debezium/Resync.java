package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.debezium.catalog.CapturedTable;
import dev.natsbroker.spring.debezium.resync.KeyHashes;
import dev.natsbroker.spring.debezium.resync.ResyncReport;
import dev.natsbroker.spring.debezium.resync.ResyncReport.Keys;
import dev.natsbroker.spring.debezium.resync.StoredRow;
import dev.natsbroker.spring.debezium.resync.TableReader;
import dev.natsbroker.spring.debezium.resync.TableReader.Chunk;
import dev.natsbroker.spring.debezium.resync.TableState.Cause;
import dev.natsbroker.spring.debezium.resync.TableState.Request;
import dev.natsbroker.spring.debezium.resync.TableState.Sample;
import dev.natsbroker.spring.debezium.resync.TableState.Scope;
import dev.natsbroker.spring.debezium.resync.Visibility;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * Compares one table with its stream while the engine runs, and publishes what differs. A step that fails can be repeated. Used by the runner's thread.
 *
 * <p>A difference counts only if the engine has stored all that was committed when the table was read, and none of that was for the same key. Deletes come
 * first: if the table has got another key, a listener would otherwise delete the row that it has just written.
 *
 * <p>It deletes only what this source has published of this table. Its {@link Cause} decides whether rows come again that the stream may have removed.
 *
 * <p>Design note: Debezium's incremental snapshot needs a table for its signals, publishes every row, and knows nothing of rows that are gone.
 */
final class Resync implements AutoCloseable {
    /** They take 32 MiB. A table with more rows is read several times. */
    private static final int KEYS_MAX = 1 << 22;

    /** Its calls throw a {@link CancellationException} if the resync is no longer wanted. */
    interface Owner {
        Request request();

        /** Whether the stream's limits or retention may have removed rows of this table. */
        boolean wasTrimmed(String id);

        /** Saves that all rows have to follow, also after a restart. */
        void requireAllRows();

        /** Whether the transactions have ended that wrote to the table at the first call. */
        boolean haveWritersEnded(CapturedTable table);

        /** Waits until all that is committed now is stored, and makes sure that the table's definition has not changed. */
        void catchUp();

        /** Runs the work between two batches of the engine. */
        void hold(Runnable work);

        /** Lets a long step end early. */
        void requireWanted();
    }

    private enum Phase {
        /** What an open transaction wrote before the table was published will never come from the log. */
        AWAITING_WRITERS,
        /** The engine may still have changes from before the reason for the resync. */
        CATCHING_UP,
        READING_KEYS,
        /** It looks for keys that only the stream has. */
        DELETING,
        COMPARING,
        /** In place of the three before, for a table without a key. */
        COPYING,
        FINISHED
    }

    private final Source source;
    private final String id;
    private final CapturedTable table;
    private final Scope scope;
    private final Owner owner;
    private final Capture capture;
    private final ChangeGate gate;
    private final ChangeMessages messages;
    private final StoredTable stored;
    private final List<String> formerIds;
    private final SharedSubjects shared;
    private final SingletonSupplier<Boolean> isTruncationSafe = SingletonSupplier.of(this::hasSubjectsToItself);
    private final Set<String> allSubjects = new TreeSet<>();
    private final List<String> suspects = new ArrayList<>();

    private Phase phase = Phase.AWAITING_WRITERS;
    private @Nullable TableReader reader;
    private List<String> readUpTo = List.of();
    private KeyHashes keys = new KeyHashes(KEYS_MAX);

    /** A row that the first chunk of keys has not seen may be missing from them. */
    private @Nullable Visibility visibleToKeys;

    /** Whether a row was missing in a stream that removes messages. */
    private boolean hasRemovedRows;

    private boolean hasDroppedRows;
    private long rows;
    private Keys missing = Keys.NONE;
    private Keys different = Keys.NONE;
    private Keys extra = Keys.NONE;
    private Keys unreadable = Keys.NONE;

    Resync(Source source, CapturedTable table, Owner owner, Capture capture, ChangeGate gate) {
        this.source = source;
        this.id = table.id();
        this.table = table;
        this.formerIds = gate.formerIdsOf(table);
        this.shared = new SharedSubjects(source, id);
        this.scope = owner.request().scope();
        this.owner = owner;
        this.capture = capture;
        this.gate = gate;
        this.messages = new ChangeMessages(source.settings().subjectPrefix(), source.log(), source.clock());
        this.stored = new StoredTable(source.jetStream());
    }

    /** Whether the catalog still has the table that it has begun with. */
    boolean isCurrent() {
        CapturedTable now = gate.catalog().tables().get(id);
        return now != null
                && now.version().equals(table.version())
                && now.publication().equals(table.publication())
                && now.selection().equals(table.selection())
                && now.uniqueColumns().equals(table.uniqueColumns())
                && formerIds.stream().allMatch(gate.catalog()::lacks);
    }

    /** Why the stream is not in step after it; null if it is. */
    @Nullable
    String doubtAfter(ResyncReport report) {
        String doubt = report.remainingDoubt(source.engine().snapshotsAllRows() && !hasRemovedRows);
        boolean lacksRows =
                hasRemovedRows || owner.wasTrimmed(id) || formerIds.stream().anyMatch(owner::wasTrimmed);
        return doubt == null && lacksRows && (cause() == Cause.GAP || cause() == Cause.UNRESOLVED)
                ? "changes may have been missed, and a resync would also repeat the rows that have expired or were handled"
                        + " (it cannot delete such rows, so first empty any copy that a listener keeps)"
                : doubt;
    }

    boolean leavesAllRowsStored() {
        return scope != Scope.DRY_RUN && (!hasRemovedRows || cause().wantsAllRows());
    }

    private Cause cause() {
        return owner.request().cause();
    }

    boolean hasBegunToRead() {
        return phase.compareTo(Phase.CATCHING_UP) > 0;
    }

    /** Does the work for one chunk. Returns the report after the last one. */
    @Nullable
    ResyncReport step() {
        stored.refresh();
        shared.refresh();
        try {
            phase = switch (phase) {
                case AWAITING_WRITERS -> owner.haveWritersEnded(table) ? Phase.CATCHING_UP : Phase.AWAITING_WRITERS;
                case CATCHING_UP -> begin();
                case READING_KEYS -> readKeys();
                case DELETING -> delete();
                case COMPARING -> compare();
                case COPYING -> copy();
                case FINISHED -> Phase.FINISHED;
            };
        } catch (RuntimeException e) {
            closeReader();
            throw e;
        }
        return phase == Phase.FINISHED
                ? new ResyncReport(
                        source.clock().instant(), scope == Scope.DRY_RUN, rows, missing, different, extra, unreadable)
                : null;
    }

    private Phase begin() {
        gate.watch(id);
        owner.catchUp();
        allSubjects.add(subjectsOf(id));
        formerIds.forEach(former -> allSubjects.add(subjectsOf(former)));
        if (!table.hasKey()) {
            return Phase.COPYING;
        }
        // An archive keeps the rows of truncated tables and removed partitions, and nothing tells those from other rows
        // that are gone.
        boolean isArchive =
                source.engine().skips(Envelopes.TRUNCATE) || source.engine().skips(Envelopes.DELETE);
        return isArchive ? Phase.COMPARING : Phase.READING_KEYS;
    }

    private String subjectsOf(String tableId) {
        Sample sample = gate.sampleOf(tableId);
        return sample == null ? usualSubjectsOf(tableId) : sample.subjects();
    }

    private String usualSubjectsOf(String tableId) {
        return messages.usualSubjectsOf(source.engine().get("topic.prefix"), tableId);
    }

    /** A transform may drop or reroute the rows of a snapshot and not their changes, so those rows exist all the same. */
    private Phase readKeys() {
        Chunk chunk = reader().read(
                        readUpTo,
                        List.of(),
                        (record, any) -> {
                            ChangeMessage subject = requireKey(messages.subjectOf(record), record);
                            keys.add(rowKeyOf(subject));
                            allSubjects.add(subject.table());
                            return 0;
                        },
                        dropped -> {
                            keys.add(messages.subjectOf(dropped).key());
                            hasDroppedRows = true;
                        });
        visibleToKeys = readUpTo.isEmpty() ? chunk.visibility() : visibleToKeys;
        if (chunk.end().isEmpty()) {
            stored.beginListing(allSubjects);
        }
        readUpTo = chunk.end();
        return readUpTo.isEmpty() ? Phase.DELETING : Phase.READING_KEYS;
    }

    /** Debezium's router appends the table's name to the key, and a row is not gone because that name has changed. */
    private String rowKeyOf(ChangeMessage message) {
        return formerIds.isEmpty() || scope == Scope.EQUAL_ROWS
                ? message.key()
                : Stream.of(message.key().split(",", -1)).limit(keyColumns()).collect(Collectors.joining(","));
    }

    private int keyColumns() {
        return reader().schema().keySchema().fields().size();
    }

    private Phase delete() {
        if (!suspects.isEmpty()) {
            deleteSuspects();
        } else if (stored.hasMoreSubjects()) {
            stored.nextSubjects().stream()
                    .filter(subject -> keys.lacks(rowKeyOf(ChangeMessage.on(subject))))
                    .forEach(suspects::add);
        } else {
            KeyHashes next = keys.next();
            keys = Objects.requireNonNullElse(next, keys);
            return next == null ? Phase.COMPARING : Phase.READING_KEYS;
        }
        return Phase.DELETING;
    }

    private void deleteSuspects() {
        owner.hold(() -> {
            gate.beginRead();
            gate.forget(any -> true);
        });
        Batch deletes = new Batch();
        AtomicInteger looked = new AtomicInteger();
        stored.lookUp(
                suspects.stream()
                        .limit(TableReader.CHUNK_ROWS)
                        .map(ChangeMessage::on)
                        .toList(),
                (message, last) -> {
                    looked.incrementAndGet();
                    last.filter(row -> isGone(message, row))
                            .ifPresent(row -> deletes.add(
                                    messages.removalOf(message, row, reader().schema(), table.identityColumns())));
                    return !deletes.isFull();
                });
        correct(deletes.take()).ifPresent(deleted -> {
            extra = extra.plus(keysOf(deleted.stream()));
            suspects.subList(0, looked.get()).clear();
        });
    }

    /** For a key that the table did not have. The row may have been inserted since, also under the table's new name. */
    private boolean isGone(ChangeMessage subject, StoredRow row) {
        Visibility visibility = Objects.requireNonNull(visibleToKeys);
        if (!isOwn(row) || !stored.isLive(subject, row) || !isSeen(row, visibility)) {
            return false;
        }
        if (subject.lacksKey()) {
            return mayTruncate(subject);
        }
        if (shared.isFromOtherSource(row) || (placeOf(row) == null && shared.isAmbiguous(row))) {
            return false;
        }
        // Debezium's router adds to the key, but not to that of a row which another transform has dropped.
        if (hasDroppedRows && subject.key().split(",", -1).length > keyColumns()) {
            return false;
        }
        return formerIds.isEmpty()
                || stored.last(ChangeMessage.on(subjectsOf(id) + "." + subject.key()))
                        .map(renamed -> isSeen(renamed, visibility))
                        .orElse(true);
    }

    private boolean isOwn(StoredRow row) {
        return row.isFrom(source.engine().get("topic.prefix"), source.engine().get("database.dbname"))
                && (row.table().equals(id) || formerIds.contains(row.table()));
    }

    /** Rerouted or shared subjects may also have the rows of other tables. */
    private boolean mayTruncate(ChangeMessage subject) {
        return !source.engine().skips(Envelopes.TRUNCATE)
                && (cause() == Cause.OPERATOR
                        || (subject.table().equals(usualSubjectsOf(id)) && isTruncationSafe.obtain()));
    }

    /** If the user may not read all positions, only the rows themselves show another source. */
    private boolean hasSubjectsToItself() {
        if (shared.hasOtherSource()) {
            return false;
        }
        return !shared.hasHiddenSource()
                || stored.rowsWithoutKey(usualSubjectsOf(id)).noneMatch(row -> {
                    owner.requireWanted();
                    return shared.isFromOtherSource(row);
                });
    }

    private Phase compare() {
        if (source.engine().skips(Envelopes.CREATE) || source.engine().skips(Envelopes.UPDATE)) {
            return Phase.FINISHED;
        }
        List<ChangeMessage> read = new ArrayList<>();
        List<ChangeMessage> undecoded = new ArrayList<>();
        Set<ChangeMessage> attached = new HashSet<>();
        owner.hold(gate::beginRead);
        Chunk chunk = reader().read(
                        readUpTo,
                        owner.request().partitions(),
                        (record, wasAttached) -> {
                            ChangeMessage message = requireKey(messageOf(record), record);
                            (Envelopes.lacksRow(record) ? undecoded : read).add(message);
                            if (wasAttached) {
                                attached.add(message);
                            }
                            return message.payload().length;
                        },
                        dropped -> {});
        owner.hold(() -> gate.forget(chunk.visibility()::sees));
        Set<ChangeMessage> absent = new HashSet<>();
        Optional<List<ChangeMessage>> corrected = correct(differences(read, chunk.visibility(), attached, absent));
        if (corrected.isEmpty()) {
            return Phase.COMPARING;
        }
        rows += read.size() + undecoded.size();
        missing = missing.plus(keysOf(corrected.get().stream().filter(absent::contains)));
        different = different.plus(keysOf(corrected.get().stream().filter(each -> !absent.contains(each))));
        unreadable = unreadable.plus(keysOf(undecoded.stream()));
        readUpTo = chunk.end();
        return readUpTo.isEmpty() ? Phase.FINISHED : Phase.COMPARING;
    }

    private List<ChangeMessage> differences(
            List<ChangeMessage> read, Visibility visibility, Set<ChangeMessage> attached, Set<ChangeMessage> absent) {
        List<ChangeMessage> differences = new ArrayList<>();
        stored.lookUp(read, (message, last) -> {
            boolean isLive = last.isPresent() && stored.isLive(message, last.get());
            if (isLive) {
                gate.sample(id, message);
            } else {
                absent.add(message);
            }
            if (last.isEmpty()
                    ? isMissed(message, attached.contains(message))
                    : isSeen(last.get(), visibility) && (!isLive || isOutdated(last.get(), message))) {
                differences.add(message);
            }
            return true;
        });
        return differences;
    }

    /** For a row of which the stream has no message. */
    private boolean isMissed(ChangeMessage row, boolean wasAttached) {
        boolean mayBeRemoved = !wasAttached
                && (owner.wasTrimmed(id)
                        || !stored.keepsRows(row.table(), source.clock().instant()));
        hasRemovedRows |= mayBeRemoved;
        return scope != Scope.STORED_ROWS && (!mayBeRemoved || scope == Scope.DRY_RUN || cause().wantsAllRows());
    }

    /** A row that has moved here from another shard is published even if it is equal, or no resync of this source could delete it. */
    private boolean isOutdated(StoredRow row, ChangeMessage present) {
        return (scope == Scope.EQUAL_ROWS && cause().wantsAllRows())
                || (scope != Scope.DRY_RUN && isOwn(row) && shared.isFromOtherSource(row))
                || ((isOwn(row) || cause() != Cause.SUSPICION || scope == Scope.DRY_RUN)
                        && !row.hasRowOf(StateStore.JSON.readTree(present.payload())));
    }

    private @Nullable LogPlace placeOf(StoredRow row) {
        return LogPlace.fromHeader(row.header(LogPlace.HEADER), capture.epoch());
    }

    private boolean isSeen(StoredRow row, Visibility visibility) {
        LogPlace place = placeOf(row);
        return place == null || visibility.sees(place.transaction());
    }

    /** Publishes those that no change has outdated, and returns them. Empty if that is not known, and the chunk has to be read again. */
    private Optional<List<ChangeMessage>> correct(List<ChangeMessage> corrections) {
        if (corrections.isEmpty()) {
            return Optional.of(corrections);
        }
        owner.catchUp();
        List<ChangeMessage> valid = new ArrayList<>(corrections);
        AtomicBoolean isKnown = new AtomicBoolean();
        owner.hold(() -> {
            Set<String> changed = gate.changedKeys();
            if (changed != null) {
                isKnown.set(true);
                valid.removeIf(each -> changed.contains(each.key()) || changed.contains(Tokens.ALL_ROWS));
                publish(valid);
            }
        });
        return isKnown.get() ? Optional.of(valid) : Optional.empty();
    }

    /** Rows without a key cannot be matched with their changes, so the engine waits until all are published. */
    private Phase copy() {
        rows = 0;
        unreadable = Keys.NONE;
        Batch batch = new Batch();
        owner.hold(() -> {
            reader().copy(this::beginCopy, record -> copy(record, batch));
            publish(batch.take());
        });
        owner.catchUp();
        return Phase.FINISHED;
    }

    private void beginCopy(Visibility moment) {
        if (!gate.forget(moment::sees)) {
            throw new NatsException("A change of " + id + " is stored, but not yet visible in the database");
        }
        gate.copiedAt(moment);
    }

    private void copy(SourceRecord record, Batch batch) {
        ChangeMessage message = messageOf(record);
        rows += message.isTruncation() ? 0 : 1;
        if (Envelopes.lacksRow(record)) {
            unreadable = unreadable.plus(List.of(message.key()));
        } else if (!message.isTruncation() || (hasHadRows(message.table()) && mayTruncate(message))) {
            batch.add(message);
        }
        if (batch.isFull()) {
            publish(batch.take());
        }
    }

    /** A truncation is not ordered with the rows after it, so a new table gets none. */
    private boolean hasHadRows(String subjects) {
        return gate.sampleOf(id) != null
                || stored.last(ChangeMessage.on(subjects + "." + Tokens.NO_KEY)).isPresent();
    }

    private void publish(List<ChangeMessage> batch) {
        if (scope != Scope.DRY_RUN && !batch.isEmpty()) {
            if (scope == Scope.EQUAL_ROWS && phase == Phase.DELETING) {
                owner.requireAllRows();
            }
            capture.storeBeside(batch);
            batch.forEach(message -> gate.sample(id, message));
        }
    }

    private ChangeMessage requireKey(ChangeMessage message, SourceRecord record) {
        if (message.lacksKey() && !Envelopes.lacksRow(record)) {
            throw new NatsException("The rows of " + id
                    + " cannot be compared without their keys; remove the transform that drops them");
        }
        return message;
    }

    private ChangeMessage messageOf(SourceRecord record) {
        return Objects.requireNonNull(messages.of(record));
    }

    private static List<String> keysOf(Stream<ChangeMessage> messages) {
        return messages.map(ChangeMessage::key).toList();
    }

    private TableReader reader() {
        if (reader == null) {
            reader = new TableReader(source.engine().toProperties(), table, source.clock());
        }
        return reader;
    }

    private void closeReader() {
        Optional.ofNullable(reader).ifPresent(TableReader::close);
        reader = null;
    }

    @Override
    public void close() {
        gate.watch(null);
        closeReader();
    }

    /** Messages up to the size of a chunk. */
    private static final class Batch {
        private final List<ChangeMessage> messages = new ArrayList<>();
        private long bytes;

        void add(ChangeMessage message) {
            messages.add(message);
            bytes += message.payload().length;
        }

        boolean isFull() {
            return messages.size() >= TableReader.CHUNK_ROWS || bytes >= TableReader.CHUNK_BYTES;
        }

        List<ChangeMessage> take() {
            List<ChangeMessage> all = List.copyOf(messages);
            messages.clear();
            bytes = 0;
            return all;
        }
    }
}
