package dev.natsbroker.spring.debezium.catalog;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tables of a database and the publication of a source, at one moment. Immutable. */
final class Schema {
    /**
     * @param user the connector's, as in a statement
     * @param removedPartitions how many the database's statistics have counted, of all tables
     */
    record Server(
            int majorVersion, Instant time, String user, boolean isStandby, boolean hasSlot, long removedPartitions) {}

    private final Server server;
    private final @Nullable Publication publication;
    private final Map<Long, Table> tables = new LinkedHashMap<>();
    private final Map<Long, List<Table>> children = new HashMap<>();

    Schema(Server server, List<Table> tables, @Nullable Publication publication) {
        this.server = server;
        this.publication = publication;
        for (Table table : tables) {
            this.tables.put(table.oid(), table);
            table.parents()
                    .forEach(parent -> children.computeIfAbsent(parent, any -> new ArrayList<>())
                            .add(table));
        }
    }

    Server server() {
        return server;
    }

    Optional<Publication> publication() {
        return Optional.ofNullable(publication);
    }

    Collection<Table> tables() {
        return tables.values();
    }

    /** Its partitions, or the tables that inherit from it. */
    List<Table> childrenOf(Table table) {
        return children.getOrDefault(table.oid(), List.of());
    }

    /** The table, and then its partitions at every level. */
    Stream<Table> withPartitions(Table table) {
        return table.isPartitioned()
                ? Stream.concat(Stream.of(table), childrenOf(table).stream().flatMap(this::withPartitions))
                : Stream.of(table);
    }

    /** The tables of which it is a partition, beginning with the root. */
    Stream<Table> ancestorsOf(Table table) {
        Table parent = table.isPartition() ? tables.get(table.parents().get(0)) : null;
        return parent == null ? Stream.empty() : withAncestors(parent);
    }

    Stream<Table> withAncestors(Table table) {
        return Stream.concat(ancestorsOf(table), Stream.of(table));
    }
}
