package dev.natsbroker.spring.debezium.catalog;

import java.util.List;

/**
 * A unique index without expressions.
 *
 * @param sql its name in a statement
 * @param columns those that are unique
 * @param allColumns with those of its {@code INCLUDE} clause
 * @param coversAllRows whether it is valid and not partial, and its columns are never null
 * @param wasAltered since it was created, as when it was the replica identity for a while
 */
record UniqueIndex(
        String sql,
        String version,
        List<String> columns,
        List<String> allColumns,
        boolean isPrimary,
        boolean isReplicaIdentity,
        boolean isDeferrable,
        boolean coversAllRows,
        boolean wasAltered) {
    /** Whether its columns tell the rows apart at every moment, also within a transaction. */
    boolean identifiesRows() {
        return coversAllRows && !isDeferrable;
    }
}
