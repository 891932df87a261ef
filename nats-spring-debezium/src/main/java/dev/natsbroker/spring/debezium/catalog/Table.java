package dev.natsbroker.spring.debezium.catalog;

import java.util.List;
import java.util.Optional;

/**
 * A table or a partition.
 *
 * @param sql its qualified name in a statement
 * @param kind PostgreSQL's {@code relkind}
 * @param replicaIdentity PostgreSQL's {@code relreplident}
 * @param version changes when it is renamed, gets a column or another parent, or is rewritten with a TOAST table
 * @param file changes when it is rewritten or truncated
 * @param columns empty if the connector's filters leave it out
 * @param indexes in the order in which Debezium looks for a key
 */
record Table(
        long oid,
        String schema,
        String name,
        String sql,
        char kind,
        char replicaIdentity,
        String version,
        long file,
        boolean hasToast,
        boolean isLogged,
        boolean isPartition,
        List<Long> parents,
        Access access,
        List<Column> columns,
        List<UniqueIndex> indexes) {
    /** What the connector's user may see. */
    record Access(String schemaSql, boolean mayUseSchema, boolean hasHiddenRows) {}

    String id() {
        return schema + "." + name;
    }

    boolean isPartitioned() {
        return kind == 'p';
    }

    boolean isForeign() {
        return kind == 'f';
    }

    /** The index that Debezium takes for the key, even if that is partial or has nulls. */
    Optional<UniqueIndex> keyIndex() {
        return indexes.stream().findFirst();
    }

    boolean logsWholeRows() {
        return replicaIdentity == 'f';
    }

    /** Without one, PostgreSQL refuses the updates and deletes that a publication would have to send. */
    boolean hasReplicaIdentity() {
        return logsWholeRows() || identityIndex().isPresent();
    }

    /** Whether the log has the old values of these columns for an update or a delete. */
    boolean logs(List<String> names) {
        return logsWholeRows()
                || identityIndex()
                        .filter(index -> index.columns().containsAll(names))
                        .isPresent();
    }

    private Optional<UniqueIndex> identityIndex() {
        return indexes.stream()
                .filter(UniqueIndex::identifiesRows)
                .filter(index -> replicaIdentity == 'd' ? index.isPrimary() : index.isReplicaIdentity())
                .findFirst();
    }

    List<String> idsOf(List<Column> some) {
        return some.stream().map(column -> id() + "." + column.name()).toList();
    }
}
