package dev.natsbroker.spring.debezium.resync;

import dev.natsbroker.spring.debezium.catalog.CapturedTable;
import dev.natsbroker.spring.debezium.catalog.Catalog;
import dev.natsbroker.spring.debezium.resync.TableState.Request;
import dev.natsbroker.spring.debezium.resync.TableState.Scope;
import dev.natsbroker.spring.debezium.resync.TableState.Shape;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Whether the stream is in step with each table of a source. It is stored as JSON, so the names stay.
 *
 * @param epoch that of the position to which this belongs; empty before the first look at the catalog
 * @param newestOid a table with a higher one was created since the last look
 * @param tables by their schemas and names, such as {@code public.orders}
 * @param streams what each stream held at the last look
 * @param maySkipLog whether an operator has asked for a resync of all tables, which needs no saved position
 */
public record TableStates(
        String epoch,
        long newestOid,
        Map<String, TableState> tables,
        Map<String, StreamCounts> streams,
        boolean maySkipLog) {
    public static final TableStates NONE = new TableStates("", 0, Map.of(), Map.of(), false);

    public TableState of(String table) {
        return tables.getOrDefault(table, TableState.UNKNOWN);
    }

    public TableStates with(String table, UnaryOperator<TableState> change) {
        return with(Set.of(table), (any, state) -> change.apply(state));
    }

    public TableStates with(Collection<String> some, BiFunction<String, TableState, TableState> change) {
        Map<String, TableState> changed = new TreeMap<>(tables);
        some.forEach(table -> changed.put(table, change.apply(table, of(table))));
        return new TableStates(epoch, newestOid, changed, streams, maySkipLog);
    }

    /** Ends a resync, unless another has been requested since it began. That one need not repeat the equal rows again. */
    public TableStates finished(String table, Request running, @Nullable String remainingDoubt) {
        TableState state = of(table);
        if (state.isRequested(running)) {
            return settled(table, remainingDoubt);
        }
        String reason = state.doubt();
        boolean hasRepeatedAll = running.scope() == Scope.EQUAL_ROWS && state.request() != null;
        return hasRepeatedAll && reason != null
                ? with(table, old -> old.withoutRequest(null).requested(reason, Scope.ALL_ROWS))
                : this;
    }

    /** Without the request for a table. One that is gone is forgotten. */
    public TableStates settled(String table, @Nullable String remainingDoubt) {
        TableState state = of(table);
        Map<String, TableState> changed = new TreeMap<>(tables);
        changed.compute(table, (any, old) -> state.shape() == null ? null : state.withoutRequest(remainingDoubt));
        return new TableStates(epoch, newestOid, changed, streams, maySkipLog);
    }

    public TableStates withStreams(Map<String, StreamCounts> newer) {
        return new TableStates(epoch, newestOid, tables, newer, maySkipLog);
    }

    public TableStates withSkipOfLog(boolean isAllowed) {
        return new TableStates(epoch, newestOid, tables, streams, isAllowed);
    }

    /** For the health. The catalog may be ahead of these states, and that of an instance with other properties. */
    public List<String> problems(String source, Catalog catalog, String currentEpoch) {
        Map<String, List<String>> byProblem = new TreeMap<>();
        Set<String> all = new TreeSet<>(tables.keySet());
        all.addAll(catalog.tables().keySet());
        for (String table : all) {
            String problem = problemOf(of(table), source);
            if (problem == null && !epoch.isEmpty() && (!epoch.equals(currentEpoch) || hasChanged(table, catalog))) {
                problem = "the database has changed, and the source has not looked at it yet";
            }
            if (problem != null) {
                byProblem.computeIfAbsent(problem, any -> new ArrayList<>()).add(table);
            }
        }
        return byProblem.entrySet().stream()
                .map(each -> "The stream may differ from " + each.getValue() + ", because " + each.getKey())
                .toList();
    }

    private static @Nullable String problemOf(TableState state, String source) {
        Request request = state.request();
        if (state.doubt() == null) {
            return null;
        }
        if (request == null || request.scope() == Scope.DRY_RUN) {
            return state.doubt() + "; resync each with POST /actuator/natssources/" + source + "/<table>";
        }
        return state.doubt()
                + (request.failure() == null
                        ? "; a resync is due or running"
                        : "; its resync has failed, and is tried again: " + request.failure());
    }

    private boolean hasChanged(String id, Catalog catalog) {
        CapturedTable table = catalog.tables().get(id);
        Shape shape = of(id).shape();
        if (table == null) {
            return !catalog.otherTables().contains(id);
        }
        return shape == null
                ? table.oid() > newestOid
                : !shape.definition().equals(table.definition()) || !shape.hasPublicationOf(table);
    }
}
