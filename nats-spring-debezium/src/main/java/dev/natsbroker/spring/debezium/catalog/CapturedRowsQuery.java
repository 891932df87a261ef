package dev.natsbroker.spring.debezium.catalog;

import io.debezium.config.Configuration;
import io.debezium.snapshot.spi.SnapshotQuery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Debezium's query for a snapshot, without the tables whose changes have another name. Its own would read the rows of a partitioned table once more for
 * each level of partitions, and those copies would never change. Debezium loads it as a service, and calls it from one thread at a time.
 */
public final class CapturedRowsQuery implements SnapshotQuery {
    public static final String NAME = "nats-captured-rows";

    /** By the quoted id of each table. */
    private final Map<String, Boolean> isSkipped = new HashMap<>();

    private Configuration connector = Configuration.empty();

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void configure(Map<String, ?> properties) {
        connector = Configuration.from(properties);
    }

    @Override
    public Optional<String> snapshotQuery(String table, List<String> columns) {
        if (!isSkipped.containsKey(table)) {
            readCatalog();
        }
        return columns.isEmpty() || isSkipped.getOrDefault(table, false)
                ? Optional.empty()
                : Optional.of("SELECT " + String.join(", ", columns) + " FROM " + table);
    }

    private void readCatalog() {
        Selection selection = new Selection(connector);
        Schema schema = CatalogReader.read(new Connections(connector), selection);
        for (Table table : schema.tables()) {
            isSkipped.put(
                    Selection.idOf(table).toDoubleQuotedString(), selection.isCapturedUnderOtherName(table, schema));
        }
    }
}
