package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.debezium.catalog.CapturedTable;
import dev.natsbroker.spring.debezium.catalog.Catalog;
import dev.natsbroker.spring.debezium.resync.TableState;
import dev.natsbroker.spring.debezium.resync.TableState.Cause;
import dev.natsbroker.spring.debezium.resync.TableState.Sample;
import dev.natsbroker.spring.debezium.resync.TableState.Scope;
import dev.natsbroker.spring.debezium.resync.TableStates;
import dev.natsbroker.spring.debezium.resync.TableStore;
import dev.natsbroker.spring.debezium.resync.Visibility;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** Withholds the changes that would be wrong, and tells a resync what the engine has published. Shared by their two threads. */
final class ChangeGate implements Capture.Gate {
    /** With more changes of its table during one chunk, a resync reads that chunk again. */
    private static final int CHANGES_MAX = 100_000;

    private final TableStore store;
    private final Supplier<Catalog> database;
    private final Predicate<ChangeMessage> needsNoKey;
    private final Map<String, Boolean> needNoKeyInBatch = new HashMap<>();
    private final boolean mayRemoveKeys;
    private final Map<String, Sample> samples = new ConcurrentHashMap<>();
    private final Semaphore progress = new Semaphore(0);

    /** The last transaction that has changed each key of the watched table. */
    private final Map<String, Long> changes = new HashMap<>();

    private volatile @Nullable Catalog catalog;
    private volatile TableStates states = TableStates.NONE;
    private volatile long reached;
    private volatile @Nullable String watched;
    private volatile @Nullable Visibility copied;
    private boolean hasOverflowed;
    private boolean wasWithheld;

    /** @param mayRemoveKeys whether the engine has transforms, so that a change may lack its key on purpose */
    ChangeGate(
            TableStore store, Supplier<Catalog> database, Predicate<ChangeMessage> needsNoKey, boolean mayRemoveKeys) {
        this.store = store;
        this.database = database;
        this.needsNoKey = needsNoKey;
        this.mayRemoveKeys = mayRemoveKeys;
    }

    @Override
    public Set<ChangeMessage> withheld(Map<ChangeMessage, SourceRecord> batch) {
        if (batch.entrySet().stream().anyMatch(each -> hasLostKey(each.getKey(), Envelopes.tableOf(each.getValue())))) {
            catalog = database.get();
        }
        needNoKeyInBatch.clear();
        Set<ChangeMessage> withheld = new HashSet<>();
        Set<String> doubted = new HashSet<>();
        batch.forEach((message, record) -> {
            if (isWithheld(message, record, doubted)) {
                withheld.add(message);
            }
        });
        if (!doubted.isEmpty()) {
            states = store.update(all -> all.with(
                    doubted,
                    (table, state) ->
                            state.doubted("one of its changes could not be decoded", Scope.ALL_ROWS, Cause.GAP)));
        }
        return withheld;
    }

    private boolean isWithheld(ChangeMessage message, SourceRecord record, Set<String> doubted) {
        String table = Envelopes.tableOf(record);
        if (table == null) {
            return record.value() == null && wasWithheld; // a tombstone goes with its delete
        }
        wasWithheld = Envelopes.lacksRow(record) || (hasLostKey(message, table) && !goesWithoutKey(message, table));
        if (wasWithheld) {
            doubted.add(table);
            return true;
        }
        LogPlace place = message.place();
        if (place != null && table.equals(watched)) {
            noteChange(message.key(), place.transaction());
            Visibility copy = copied;
            wasWithheld = copy != null && copy.sees(place.transaction());
        }
        return wasWithheld;
    }

    /** Debezium looks for today's key columns in a change, also in one from before a migration. */
    private boolean hasLostKey(ChangeMessage message, @Nullable String table) {
        if (table == null || !message.lacksKey() || catalog().otherTables().contains(table)) {
            return false;
        }
        TableState state = states.of(table);
        if (mayRemoveKeys && (state.sample() == null || state.sample().key() == null)) {
            return false;
        }
        CapturedTable found = catalog().tables().get(table);
        return found == null ? !state.lacksKey() : found.hasKey();
    }

    /** No resync can replace the change of a table that is captured under no name any more. */
    private boolean goesWithoutKey(ChangeMessage message, String table) {
        TableState state = states.of(table);
        return catalog().lacks(table)
                && catalog().tables().values().stream().noneMatch(each -> state.hasOid(each.oid()))
                && needNoKeyInBatch.computeIfAbsent(message.table(), any -> needsNoKey.test(message));
    }

    private void noteChange(String key, long transaction) {
        if (changes.size() == CHANGES_MAX) {
            hasOverflowed = true;
            changes.clear();
        }
        changes.put(key, transaction);
    }

    @Override
    public void stored(Map<ChangeMessage, SourceRecord> batch, SourceRecord last) {
        batch.forEach((message, record) ->
                Optional.ofNullable(Envelopes.tableOf(record)).ifPresent(table -> sample(table, message)));
        reached = Math.max(reached, PostgresLog.reachedBy(last));
        progress.drainPermits();
        progress.release();
    }

    /** Keeps a sample until its row is deleted, since a purge shows best in a row that seldom changes. */
    void sample(String table, ChangeMessage stored) {
        Sample old = sampleOf(table);
        if (!stored.isDelete() && (old == null || old.key() == null)) {
            samples.put(table, new Sample(stored.table(), stored.messageKey()));
        } else if (stored.isDelete() && old != null && stored.key().equals(old.key())) {
            samples.put(table, new Sample(old.subjects(), null));
        }
    }

    @Nullable
    Sample sampleOf(String table) {
        Sample unsaved = samples.get(table);
        return unsaved == null ? states.of(table).sample() : unsaved;
    }

    void saveSamples() {
        Map<String, Sample> unsaved = Map.copyOf(samples);
        if (!unsaved.isEmpty()) {
            states = store.update(all -> all.with(
                    unsaved.keySet(), (table, state) -> state.withSample(Objects.requireNonNull(unsaved.get(table)))));
            unsaved.forEach(samples::remove);
        }
    }

    /** Saves the result of a review. That gets a catalog which is newer than the states, and so knows of each table that is registered in them. */
    TableStates review(BiFunction<Catalog, TableStates, TableStates> review) {
        saveSamples();
        TableStates reviewed = store.update(all -> {
            catalog = database.get();
            return review.apply(catalog(), all);
        });
        states = reviewed;
        return reviewed;
    }

    List<String> formerIdsOf(CapturedTable table) {
        return states.idsOf(table).stream().filter(catalog()::lacks).toList();
    }

    Catalog catalog() {
        return Objects.requireNonNull(catalog, "the catalog is reviewed before the engine starts");
    }

    /** Whether all transactions that were committed before this LSN are stored. */
    boolean hasReached(long lsn) {
        return reached >= lsn;
    }

    /** Waits a little for that. */
    boolean hasReached(long lsn, Duration wait) throws InterruptedException {
        return reached >= lsn || (progress.tryAcquire(wait.toMillis(), TimeUnit.MILLISECONDS) && reached >= lsn);
    }

    /** Notes the changes of this table from now on, or of none. */
    void watch(@Nullable String table) {
        copied = null;
        watched = table;
    }

    /** Call it before a read, with the capture held. */
    void beginRead() {
        hasOverflowed = false;
    }

    /** Forgets the changes of some transactions, and returns whether none is left. Call it with the capture held. */
    boolean forget(LongPredicate transactions) {
        changes.values().removeIf(transactions::test);
        return changes.isEmpty();
    }

    /** The keys that have changed; null if there were too many since the read began. Call it with the capture held. */
    @Nullable
    Set<String> changedKeys() {
        return hasOverflowed ? null : changes.keySet();
    }

    /** Withholds the changes of the watched table that a copy of it has. */
    void copiedAt(Visibility moment) {
        copied = moment;
    }
}
