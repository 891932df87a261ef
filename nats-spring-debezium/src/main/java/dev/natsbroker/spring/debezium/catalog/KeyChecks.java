package dev.natsbroker.spring.debezium.catalog;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks that the key of a captured table stands for one row, and that each change has it. A table may also have no key at all. */
final class KeyChecks {
    private final Table table;
    private final Schema schema;
    private final Selection selection;
    private final List<Column> key;
    private final List<String> names;

    KeyChecks(Table table, Schema schema, Selection selection) {
        this.table = table;
        this.schema = schema;
        this.selection = selection;
        this.key = selection.keyOf(table);
        this.names = key.stream().map(Column::name).toList();
    }

    List<String> problems() {
        if (key.isEmpty()) {
            return List.of();
        }
        return ambiguity().or(this::missingColumn).map(List::of).orElseGet(this::replicaIdentities);
    }

    private Optional<String> ambiguity() {
        List<UniqueIndex> unique = table.indexes().stream()
                .filter(index -> index.coversAllRows() && names.containsAll(index.columns()))
                .toList();
        if (unique.isEmpty() || key.stream().anyMatch(Column::isNullable)) {
            return Optional.of("The key %s can be null or is not unique, so one row could replace another; %s"
                    .formatted(table.idsOf(key), howToGetKey()));
        }
        if (unique.stream().allMatch(UniqueIndex::isDeferrable)) {
            UniqueIndex index = unique.get(0);
            return Optional.of(
                    "Two rows can share the deferrable key %s for a moment, and one would then seem deleted; run `ALTER TABLE %s DROP CONSTRAINT %s, ADD %s (%s)`, or name columns that are always unique in message.key.columns"
                            .formatted(
                                    table.idsOf(key),
                                    table.sql(),
                                    index.sql(),
                                    index.isPrimary() ? "PRIMARY KEY" : "UNIQUE",
                                    sqlOf(index.columns())));
        }
        return Optional.empty();
    }

    private String howToGetKey() {
        return table.indexes().stream()
                .filter(UniqueIndex::identifiesRows)
                .findFirst()
                .map(index -> "choose another with `message.key.columns: " + table.id() + ":"
                        + String.join(",", index.columns()) + "`")
                .orElseGet(this::howToAddPrimaryKey);
    }

    /** The rows may well have nulls or duplicates in the present key. A new column is no remedy where it cannot be the key alone. */
    private String howToAddPrimaryKey() {
        String addition = table.isPartitioned() || !selection.customKeyOf(table).isEmpty()
                ? "PRIMARY KEY (" + sqlOf(names) + ")"
                : "row_id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY";
        return "give the table a primary key, as in `ALTER TABLE " + table.sql() + " ADD " + addition + "`";
    }

    private Optional<String> missingColumn() {
        List<Column> generated = key.stream().filter(Column::isGenerated).toList();
        if (!generated.isEmpty()) {
            return Optional.of(
                    "The generated key columns %s can be missing in changes; run `ALTER TABLE %s ALTER %s DROP EXPRESSION`, or name other columns in message.key.columns"
                            .formatted(
                                    table.idsOf(generated),
                                    table.sql(),
                                    generated.get(0).sql()));
        }
        List<Column> excluded = key.stream()
                .filter(column -> !selection.includes(table, column))
                .toList();
        return excluded.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "The key columns %s are not captured; add them to column.include.list, or take them out of column.exclude.list"
                                .formatted(table.idsOf(excluded)));
    }

    /** PostgreSQL logs a row as its partition says, but describes it to Debezium as the table says. */
    private List<String> replicaIdentities() {
        if (Collections.disjoint(selection.operations(), List.of("update", "delete"))) {
            return List.of();
        }
        return schema.withPartitions(table)
                .filter(each -> !each.isForeign())
                .filter(each ->
                        table.logsWholeRows() && !each.isPartitioned() ? !each.logsWholeRows() : !each.logs(names))
                .map(each -> "%s; run `ALTER TABLE %s REPLICA IDENTITY %s`"
                        .formatted(effectOfIdentity(each), each.sql(), identityFor(each)))
                .toList();
    }

    private String effectOfIdentity(Table part) {
        if (part.logs(names)) {
            return "The old rows of %s are incomplete, because its partition %s has another replica identity"
                    .formatted(table.id(), part.id());
        }
        return "%s, because the replica identity of %s lacks the key %s"
                .formatted(
                        part.hasReplicaIdentity()
                                ? "A delete would name the wrong row"
                                : "Updates and deletes cannot be published",
                        part.id(),
                        table.idsOf(key));
    }

    private String identityFor(Table part) {
        return part.indexes().stream()
                .filter(index -> !table.logsWholeRows()
                        && index.identifiesRows()
                        && index.columns().containsAll(names))
                .findFirst()
                .map(index -> index.isPrimary() ? "DEFAULT" : "USING INDEX " + index.sql())
                .orElse("FULL");
    }

    private String sqlOf(List<String> columns) {
        return key.stream()
                .filter(column -> columns.contains(column.name()))
                .map(Column::sql)
                .collect(Collectors.joining(", "));
    }
}
