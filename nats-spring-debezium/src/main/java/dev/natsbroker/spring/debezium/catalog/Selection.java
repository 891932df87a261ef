package dev.natsbroker.spring.debezium.catalog;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.data.Envelope.Operation;
import io.debezium.relational.Key;
import io.debezium.relational.Key.KeyMapper;
import io.debezium.relational.TableEditor;
import io.debezium.relational.TableId;
import io.debezium.util.Strings;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The tables, columns, keys and operations that the connector's properties choose. Thread-safe. */
public final class Selection {
    /** The types for which the application vouches, for example because it has a converter for them. */
    static final String TRUSTED_TYPES = "datatype.trusted.list";

    private static final String TABLES = "table.include.list";
    private static final List<String> FILTERS =
            List.of(TABLES, "table.exclude.list", "schema.include.list", "schema.exclude.list");
    private static final Pattern WRITTEN_TABLE = Pattern.compile("(?i)\\b(?:INTO|UPDATE)\\s+([^\\s(]+)");

    private final Configuration properties;
    private final PostgresConnectorConfig connector;
    private final List<String> trustedTypes;

    public Selection(Configuration properties) {
        this.properties = properties;
        this.connector = new PostgresConnectorConfig(properties);
        this.trustedTypes =
                List.of(properties.getString(TRUSTED_TYPES, "").trim().split("\\s*,\\s*", -1));
    }

    public boolean usesPublication() {
        return get("plugin.name").equalsIgnoreCase("pgoutput");
    }

    public String publicationName() {
        return get("publication.name");
    }

    public String slotName() {
        return get("slot.name");
    }

    boolean hasTableFilter() {
        return FILTERS.stream().anyMatch(filter -> !get(filter).isBlank());
    }

    boolean isViaRoot() {
        return usesPublication() && connector.isPublishViaPartitionRoot();
    }

    /** As in a publication's option {@code publish}. */
    List<String> operations() {
        return Stream.of(Operation.CREATE, Operation.UPDATE, Operation.DELETE, Operation.TRUNCATE)
                .filter(operation -> !connector.getSkippedOperations().contains(operation))
                .map(operation -> operation == Operation.CREATE
                        ? "insert"
                        : operation.name().toLowerCase(Locale.ROOT))
                .toList();
    }

    boolean includes(String schema, String table) {
        return connector.getTableFilters().dataCollectionFilter().isIncluded(new TableId(null, schema, table));
    }

    private boolean includes(Table table) {
        return !table.isForeign() && includes(table.schema(), table.name());
    }

    boolean includes(Table table, Column column) {
        return connector.getColumnFilter().matches(null, table.schema(), table.name(), column.name());
    }

    List<Table> capturedIn(Schema schema) {
        return schema.tables().stream()
                .filter(table -> isRead(table, schema) && !connector.isSignalDataCollection(idOf(table)))
                .toList();
    }

    /** Whether the connector needs its changes, for the stream or as signals. */
    boolean isRead(Table table, Schema schema) {
        return includes(table) && !isCapturedUnderOtherName(table, schema);
    }

    /** If the filters include both a partitioned table and its partitions, the changes have the name of only one. */
    boolean isCapturedUnderOtherName(Table table, Schema schema) {
        if (isViaRoot() || schema.publication().filter(Publication::isViaRoot).isPresent()) {
            return schema.ancestorsOf(table).anyMatch(this::includes);
        }
        return table.isPartitioned() && schema.withPartitions(table).allMatch(this::includes);
    }

    boolean isWrittenByHeartbeats(Table table) {
        return WRITTEN_TABLE
                .matcher(get("heartbeat.action.query"))
                .results()
                .map(match -> match.group(1).replace("\"", ""))
                .anyMatch(name -> name.equalsIgnoreCase(table.id()) || name.equalsIgnoreCase(table.name()));
    }

    List<Column> columnsOf(Table table) {
        return table.columns().stream()
                .filter(column -> includes(table, column))
                .toList();
    }

    /** The columns that are in a change, or in its key. */
    List<Column> usedColumnsOf(Table table) {
        return Stream.concat(keyOf(table).stream(), columnsOf(table).stream())
                .distinct()
                .toList();
    }

    /** Empty if its records have no key. */
    List<Column> keyOf(Table table) {
        List<String> custom = customKeyOf(table);
        List<String> names = custom.isEmpty()
                ? table.keyIndex()
                        .map(index -> index.isPrimary() ? index.columns() : index.allColumns())
                        .orElse(List.of())
                : custom;
        return names.stream()
                .flatMap(name ->
                        table.columns().stream().filter(column -> column.name().equals(name)))
                .toList();
    }

    /** The columns that {@code message.key.columns} names. */
    List<String> customKeyOf(Table table) {
        KeyMapper mapper = connector.getKeyMapper();
        if (mapper == null) {
            return List.of();
        }
        TableEditor editor = io.debezium.relational.Table.editor().tableId(idOf(table));
        table.columns()
                .forEach(column -> editor.addColumn(io.debezium.relational.Column.editor()
                        .name(column.name())
                        .create()));
        // The mapper's own method has another name from Debezium 3.8 on.
        return new Key.Builder(editor.create())
                .customKeyMapper(mapper).build().keyColumns().stream()
                        .map(io.debezium.relational.Column::name)
                        .toList();
    }

    boolean vouchesFor(String type) {
        return trustedTypes.contains(type);
    }

    /** A problem for each entry of the include lists that matches no table. */
    List<String> unmatchedEntries(Schema schema) {
        List<Table> included = schema.tables().stream().filter(this::includes).toList();
        Stream<String> tables = unmatched(TABLES, included, Table::id)
                .map(entry ->
                        "The entry '%s' of %s matches no table; %s".formatted(entry, TABLES, remedyFor(entry, schema)));
        Stream<String> schemas = unmatched("schema.include.list", schema.tables(), Table::schema)
                .map(
                        "The entry '%s' of schema.include.list matches no schema with a table; correct or remove it"
                                ::formatted);
        return Stream.concat(tables, included.isEmpty() ? schemas : Stream.empty())
                .toList();
    }

    private Stream<Pattern> unmatched(String list, Collection<Table> tables, Function<Table, String> name) {
        List<Pattern> entries =
                get(list).isBlank() ? List.of() : Strings.listOfRegex(get(list), Pattern.CASE_INSENSITIVE);
        List<String> names = tables.stream().map(name).toList();
        return entries.stream().filter(entry -> names.stream().noneMatch(entry.asMatchPredicate()));
    }

    private static String remedyFor(Pattern entry, Schema schema) {
        return schema.tables().stream()
                .filter(table -> entry.matcher(table.name()).matches())
                .findFirst()
                .map(table -> "write it with its schema, as in `" + TABLES + ": " + table.id() + "`")
                .orElse("create the table, or remove the entry");
    }

    static TableId idOf(Table table) {
        return new TableId(null, table.schema(), table.name());
    }

    String get(String property) {
        return properties.getString(property, "");
    }
}
