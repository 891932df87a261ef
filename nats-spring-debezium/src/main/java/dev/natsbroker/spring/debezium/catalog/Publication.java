package dev.natsbroker.spring.debezium.catalog;

import java.util.List;
import java.util.Map;

/**
 * What PostgreSQL sends to a source.
 *
 * @param version changes when it is created again, or its options are set
 * @param operations as in its option {@code publish}
 * @param entries by the oid of their table
 * @param schemas the oids of its entries for whole schemas, by the schema's name
 */
record Publication(
        String version,
        boolean hasAllTables,
        boolean isViaRoot,
        List<String> operations,
        String comment,
        Map<Long, Entry> entries,
        Map<String, Long> schemas) {
    /**
     * PostgreSQL replaces an entry to change it.
     *
     * @param columns the numbers in its column list; empty if it has none
     */
    record Entry(long oid, boolean hasRowFilter, List<Integer> columns) {}

    boolean has(Table table) {
        return hasAllTables || entries.containsKey(table.oid()) || schemas.containsKey(table.schema());
    }

    boolean filtersRowsOf(Table table) {
        Entry entry = entries.get(table.oid());
        return entry != null && entry.hasRowFilter() && !schemas.containsKey(table.schema());
    }

    boolean omits(Table table, Column column) {
        Entry entry = entries.get(table.oid());
        return entry != null && !entry.columns().isEmpty() && !entry.columns().contains(column.number());
    }

    boolean needsReplicaIdentity() {
        return operations.contains("update") || operations.contains("delete");
    }
}
