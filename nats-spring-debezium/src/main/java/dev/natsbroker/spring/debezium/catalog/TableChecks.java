package dev.natsbroker.spring.debezium.catalog;

import dev.natsbroker.spring.debezium.decoding.TrustedTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the storage, the columns and the privileges of a captured table with what is known to work. */
record TableChecks(Table table, Schema schema, Selection selection) {
    List<String> problems() {
        return Stream.of(
                        inheritance(),
                        foreignPartitions(),
                        unlogged(),
                        privileges(),
                        rowSecurity(),
                        types(),
                        generatedColumns(),
                        nestedArrays(),
                        similarNames())
                .flatMap(Function.identity())
                .toList();
    }

    private Stream<String> inheritance() {
        return schema.childrenOf(table).stream()
                .filter(child -> !child.isPartition())
                .map(child ->
                        "The table %s shows the rows of %s, which inherits from it, but does not get their changes; run `ALTER TABLE %s NO INHERIT %s`, or capture only the tables that inherit"
                                .formatted(table.id(), child.id(), child.sql(), table.sql()));
    }

    private Stream<String> foreignPartitions() {
        return schema.withPartitions(table)
                .flatMap(parent -> schema.childrenOf(parent).stream()
                        .filter(child -> child.isPartition() && child.isForeign())
                        .map(child ->
                                "The changes of %s in its foreign partition %s are in no log; run `ALTER TABLE %s DETACH PARTITION %s`"
                                        .formatted(table.id(), child.id(), parent.sql(), child.sql())));
    }

    private Stream<String> unlogged() {
        return schema.withPartitions(table)
                .filter(each -> !each.isLogged() && !each.isPartitioned())
                .map(each -> "Changes of %s are in no log, because %s is unlogged; run `ALTER TABLE %s SET LOGGED`"
                        .formatted(table.id(), each.id(), each.sql()));
    }

    private Stream<String> privileges() {
        List<String> lacking = new ArrayList<>();
        if (!table.access().mayUseSchema()) {
            lacking.add("USAGE ON SCHEMA " + table.access().schemaSql());
        }
        if (!selection.usedColumnsOf(table).stream().allMatch(Column::isReadable)) {
            lacking.add("SELECT ON " + table.sql());
        }
        return lacking.stream()
                .map(privilege -> "The source may not read %s; run `GRANT %s TO %s`"
                        .formatted(table.id(), privilege, schema.server().user()));
    }

    private Stream<String> rowSecurity() {
        return table.access().hasHiddenRows()
                ? Stream.of("Row-level security can hide rows of %s from the source; run `ALTER ROLE %s BYPASSRLS`"
                        .formatted(table.id(), schema.server().user()))
                : Stream.empty();
    }

    private Stream<String> types() {
        return selection.usedColumnsOf(table).stream()
                .filter(column -> !TrustedTypes.contains(column.type()) && !selection.vouchesFor(column.type()))
                .map(column -> "The type %s of %s is not known to arrive intact; %s, or test it and add `%s: %s`"
                        .formatted(
                                column.type(),
                                table.idsOf(List.of(column)),
                                howToLeaveOut(column),
                                Selection.TRUSTED_TYPES,
                                column.type()));
    }

    private Stream<String> generatedColumns() {
        return selection.columnsOf(table).stream()
                .filter(column ->
                        column.isGenerated() && !selection.keyOf(table).contains(column))
                .map(column -> "The generated column %s is in the snapshot, but can be missing in changes; %s"
                        .formatted(table.idsOf(List.of(column)), howToLeaveOut(column)));
    }

    private Stream<String> nestedArrays() {
        return selection.columnsOf(table).stream()
                .filter(Column::isNestedArray)
                .map(column -> "Debezium reads the array of arrays %s as nulls; %s"
                        .formatted(table.idsOf(List.of(column)), howToLeaveOut(column)));
    }

    /** Debezium refuses to have both lists. */
    private String howToLeaveOut(Column column) {
        return selection.get("column.include.list").isBlank()
                ? "leave it out with `column.exclude.list: " + table.id() + "." + column.name() + "`"
                : "take it out of column.include.list";
    }

    private Stream<String> similarNames() {
        return table.columns().stream()
                .collect(Collectors.groupingBy(column -> column.name().toLowerCase(Locale.ROOT)))
                .values()
                .stream()
                .filter(similar -> similar.size() > 1)
                .map(similar ->
                        "Debezium cannot tell the columns %s apart, whose names differ only by case; rename one, as in `ALTER TABLE %s RENAME %s TO column_%d`"
                                .formatted(
                                        table.idsOf(similar),
                                        table.sql(),
                                        similar.get(1).sql(),
                                        similar.get(1).number()));
    }
}
