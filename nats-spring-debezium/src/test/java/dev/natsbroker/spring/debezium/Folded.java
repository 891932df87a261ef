package dev.natsbroker.spring.debezium;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.JsonNode;

/** What a listener makes of a stream, and what the database has, in one form: the rows of each table, sorted, without their NULLs. */
final class Folded {
    private Folded() {}

    static List<String> stream(List<StoredChange> changes) {
        Map<String, Map<Object, JsonNode>> tables = new TreeMap<>();
        for (StoredChange change : changes) {
            Map<Object, JsonNode> rows = tables.computeIfAbsent(change.table(), any -> new HashMap<>());
            switch (change.op()) {
                case "t" -> rows.clear();
                case "d" -> rows.remove(change.key());
                default -> rows.put(change.key().equals(Tokens.NO_KEY) ? new Object() : change.key(), change.after());
            }
        }
        return describe(tables.keySet(), table -> tables.get(table).values().stream());
    }

    static List<String> database(JdbcTemplate jdbc) {
        return describe(
                jdbc.queryForList(
                        "SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition",
                        String.class),
                table -> jdbc.queryForList("SELECT to_json(t)::text FROM \"" + table + "\" t", String.class).stream()
                        .map(StateStore.JSON::readTree));
    }

    private static List<String> describe(Collection<String> tables, Function<String, Stream<JsonNode>> rows) {
        return tables.stream()
                .flatMap(table -> rows.apply(table).map(row -> table + ": " + describe(row)))
                .sorted()
                .toList();
    }

    private static String describe(JsonNode row) {
        return row.propertyStream()
                .filter(column -> !column.getValue().isNull())
                .map(column ->
                        column.getKey() + "=" + shortened(column.getValue().toString()))
                .sorted()
                .collect(Collectors.joining(" "));
    }

    private static String shortened(String value) {
        return value.length() < 50 ? value : "#" + value.hashCode();
    }
}
