package dev.natsbroker.spring.debezium.resync;

import dev.natsbroker.spring.debezium.catalog.CapturedTable;
import dev.natsbroker.spring.debezium.catalog.Catalog;
import dev.natsbroker.spring.debezium.resync.TableState.Scope;
import dev.natsbroker.spring.debezium.resync.TableState.Shape;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides which tables need a resync, by comparing the catalog with what it was. No change is taken for harmless: the resync finds that out.
 *
 * @param epoch that of the source's position
 * @param isInSnapshot whether the first snapshot of that epoch has yet to end
 * @param usual the scope where no change was missed, which leaves out the old rows if the snapshot does
 */
public record CatalogReview(Catalog catalog, String epoch, boolean isInSnapshot, Scope usual) {

    public TableStates apply(TableStates saved) {
        Map<String, TableState> tables = new TreeMap<>(saved.tables());
        tables.keySet().removeAll(catalog.otherTables());
        tables.replaceAll((id, state) -> catalog.tables().containsKey(id) ? state : gone(state));
        catalog.tables().forEach((id, table) -> tables.put(id, review(table, saved)));
        return new TableStates(
                epoch,
                catalog.newestOid(),
                tables,
                epoch.equals(saved.epoch()) ? saved.streams() : Map.of(),
                saved.maySkipLog());
    }

    private static TableState gone(TableState state) {
        return state.shape() == null && state.request() != null
                ? state
                : state.withShape(null).requested("it was dropped, renamed or attached to another", Scope.STORED_ROWS);
    }

    private TableState review(CapturedTable table, TableStates saved) {
        TableState old = saved.of(table.id());
        TableState state = old.withShape(shapeOf(table));
        Shape before = old.shape();
        if (saved.epoch().isEmpty() && !saved.maySkipLog()) {
            return isInSnapshot ? state : state.withDryRun(); // nothing is known of what release 0.5.0 has stored
        }
        if (before != null && !before.key().equals(table.key())) {
            return state.withoutRequest(null).doubted("its key has changed", Scope.EQUAL_ROWS);
        }
        if (!saved.epoch().equals(epoch)) {
            return inNewEpoch(state.withoutSampleKey());
        }
        if (before == null) {
            return added(state, table, saved);
        }
        if (!before.hasPublicationOf(table)) {
            return state.doubted("its publication has changed", Scope.ALL_ROWS);
        }
        if (table.earlierDefinitions().contains(before.definition())) {
            return state.lacksKey() ? state : state.doubted("it has got columns", Scope.STORED_ROWS);
        }
        if (!before.definition().equals(table.definition())) {
            return state.doubted("its definition or its partitions have changed", usual);
        }
        return before.selection().equals(table.selection()) || state.lacksKey()
                ? state
                : state.doubted("the source captures other columns of it", usual);
    }

    private Shape shapeOf(CapturedTable table) {
        boolean awaitsPublication = isInSnapshot && table.publication().isEmpty();
        return awaitsPublication ? Shape.of(table).withoutPublication() : Shape.of(table);
    }

    private TableState inNewEpoch(TableState state) {
        if (!isInSnapshot) {
            return state.doubted("the database has a new timeline, or a part of its log was skipped", Scope.ALL_ROWS);
        }
        TableState fresh = state.withoutRequest(null);
        return state.lacksKey() ? fresh : fresh.requested("the source has started over", Scope.STORED_ROWS);
    }

    private TableState added(TableState state, CapturedTable table, TableStates saved) {
        boolean wasCreated = table.oid() > saved.newestOid();
        boolean wasRenamed = saved.tables().values().stream()
                .map(TableState::shape)
                .anyMatch(shape -> shape != null && shape.oid() == table.oid());
        Scope scope = wasCreated || wasRenamed ? Scope.ALL_ROWS : usual;
        boolean needsNoRows = wasCreated ? catalog.publishesAllTables() : scope == Scope.STORED_ROWS;
        return state.lacksKey() && needsNoRows ? state : state.requested("it is new to the source", scope);
    }
}
