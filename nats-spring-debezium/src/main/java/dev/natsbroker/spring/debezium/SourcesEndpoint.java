package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.debezium.resync.TableState;
import dev.natsbroker.spring.debezium.resync.TableState.Request;
import dev.natsbroker.spring.debezium.resync.TableState.Scope;
import dev.natsbroker.spring.debezium.resync.TableStates;
import dev.natsbroker.spring.debezium.resync.TableStore;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/**
 * Actuator endpoint for the tables of the sources. {@code GET /actuator/natssources} lists them, and {@code POST /actuator/natssources/<source>[/<table>]}
 * requests a resync. Any instance can answer. Public for the actuator.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@Endpoint(id = "natssources")
public final class SourcesEndpoint {
    private final Map<String, ChangeSource> sources = new TreeMap<>();

    SourcesEndpoint(ChangeSources all) {
        all.all().stream().filter(ChangeSource::hasTables).forEach(source -> sources.put(source.name(), source));
    }

    /** Describes the tables of each source, without their reports. */
    @ReadOperation
    public Map<String, Map<String, Map<String, Object>>> sources() {
        Map<String, Map<String, Map<String, Object>>> all = new TreeMap<>();
        sources.keySet().forEach(source -> all.put(source, tables(source)));
        return all;
    }

    /** Describes the tables of a source, without their reports. */
    @ReadOperation
    public Map<String, Map<String, Object>> tables(@Selector String source) {
        Map<String, Map<String, Object>> tables = new TreeMap<>();
        named(source).tables().read().tables().forEach((table, state) -> tables.put(table, describe(state)));
        return tables;
    }

    /** Describes a table, with the report of its last resync or dry run. */
    @ReadOperation
    public Map<String, Object> table(@Selector String source, @Selector String table) {
        TableStore store = named(source).tables();
        Map<String, Object> description = describe(stateOf(table, store.read()));
        Optional.ofNullable(store.reportOf(table)).ifPresent(report -> description.put("report", report));
        return description;
    }

    /** Requests a resync of all tables, which also lets a source go on that has lost its position. A dry run leaves out the tables without a key. */
    @WriteOperation
    public void resyncAll(@Selector String source, @Nullable Boolean dryRun) {
        request(
                source,
                all -> Boolean.TRUE.equals(dryRun)
                        ? all.with(all.tables().keySet(), (table, state) -> state.withDryRun())
                        : all.with(all.tables().keySet(), (table, state) -> requested(state))
                                .withSkipOfLog(true));
    }

    /** Requests a resync of one table. A dry run only compares. */
    @WriteOperation
    public void resync(@Selector String source, @Selector String table, @Nullable Boolean dryRun) {
        boolean isDry = Boolean.TRUE.equals(dryRun);
        request(source, all -> {
            if (stateOf(table, all).lacksKey() && isDry) {
                throw invalid("Table '" + table
                        + "' has no key by which its rows could be compared; give it one, or resync it without dryRun");
            }
            return all.with(table, isDry ? TableState::withDryRun : SourcesEndpoint::requested);
        });
    }

    /** Accepts the stream of a table as it is, and ends its resync. */
    @DeleteOperation
    public void accept(@Selector String source, @Selector String table) {
        request(source, all -> {
            stateOf(table, all);
            return all.with(table, state -> state.withoutRequest(null));
        });
    }

    private static TableState requested(TableState state) {
        return state.requested("an operator has requested a resync", Scope.ALL_ROWS);
    }

    private void request(String source, UnaryOperator<TableStates> request) {
        named(source).tables().update(request);
        named(source).lookNow();
    }

    private static Map<String, Object> describe(TableState table) {
        Map<String, Object> description = new LinkedHashMap<>();
        description.put("state", table.status());
        Optional.ofNullable(table.request())
                .map(Request::failure)
                .ifPresent(failure -> description.put("failure", failure));
        Optional.ofNullable(table.doubt()).ifPresent(doubt -> description.put("reason", doubt));
        return description;
    }

    private ChangeSource named(String source) {
        ChangeSource found = sources.get(source);
        if (found == null) {
            throw invalid("Source '" + source + "' is not one of those that read PostgreSQL, " + sources.keySet());
        }
        return found;
    }

    private static TableState stateOf(String table, TableStates states) {
        if (!states.tables().containsKey(table)) {
            throw invalid(
                    "Table '" + table + "' is not one of " + states.tables().keySet());
        }
        return states.of(table);
    }

    private static InvalidEndpointRequestException invalid(String reason) {
        return new InvalidEndpointRequestException(reason, reason);
    }
}
