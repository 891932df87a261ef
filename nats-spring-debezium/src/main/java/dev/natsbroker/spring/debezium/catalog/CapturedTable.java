package dev.natsbroker.spring.debezium.catalog;

import java.util.List;

/**
 * A table whose changes a source publishes. When one of its three hashes has changed, the log may not tell all that has happened to its rows.
 *
 * @param definition a hash of its name, columns, key and partitions, whatever the source's configuration
 * @param publication a hash of the publication and of the table's entry in it, whatever the source's configuration
 * @param selection a hash of the key and the columns that the configuration chooses
 * @param hasKey whether Debezium's records have a key
 * @param uniqueColumns columns of an index that are unique and never null; empty if there are none
 * @param isPublished whether PostgreSQL sends all inserts, updates and deletes that the source does not skip
 */
public record CapturedTable(
        String schema,
        String name,
        long oid,
        String definition,
        String publication,
        String selection,
        boolean hasKey,
        List<String> uniqueColumns,
        boolean isPublished) {
    public String id() {
        return schema + "." + name;
    }
}
