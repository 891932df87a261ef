package dev.natsbroker.spring.debezium.catalog;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that the publication sends each change of the captured tables, whole and under the table's name. */
record PublicationChecks(Schema schema, Selection selection) {
    List<String> problems() {
        Publication publication = schema.publication().orElse(null);
        if (publication == null) {
            // Before its first run, a source has neither a slot nor a publication.
            return selection.usesPublication() && schema.server().hasSlot() ? List.of(absence()) : List.of();
        }
        Stream<String> ofTables = schema.tables().stream()
                .filter(table -> table.isLogged() && selection.isRead(table, schema))
                .flatMap(table -> problemOf(table, publication).stream());
        return Stream.concat(operations(publication).stream(), ofTables).toList();
    }

    boolean sendsAllOf(Table table) {
        return schema.publication()
                .map(publication -> lackingOperations(publication).stream().allMatch("truncate"::equals)
                        && schema.withPartitions(table).allMatch(each -> each.isLogged() && !each.isForeign())
                        && problemOf(table, publication).isEmpty())
                .orElse(!selection.usesPublication());
    }

    private String absence() {
        return "The changes of %s are missed, because the publication '%s' does not exist; run `%s`"
                .formatted(capturedIds(), name(), DefaultPublication.creation(schema, selection));
    }

    private Optional<String> operations(Publication publication) {
        List<String> lacking = lackingOperations(publication);
        String all = Stream.concat(publication.operations().stream(), lacking.stream())
                .collect(Collectors.joining(", "));
        return lacking.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "The publication '%s' sends no %s of %s; run `ALTER PUBLICATION %s SET (publish = '%s')`, or name what you do not need in skipped.operations"
                                .formatted(name(), String.join(" or ", lacking), capturedIds(), name(), all));
    }

    private List<String> lackingOperations(Publication publication) {
        return selection.operations().stream()
                .filter(operation -> !publication.operations().contains(operation))
                .toList();
    }

    private Optional<String> problemOf(Table table, Publication publication) {
        Table topmost =
                schema.withAncestors(table).filter(publication::has).findFirst().orElse(null);
        if (topmost == null) {
            return missed(
                    table,
                    "lacks the table; run `" + DefaultPublication.addition(table, selection)
                            + "`, or leave it out with table.include.list");
        }
        if (table.isPartitioned() && !publication.isViaRoot()) {
            return missed(
                    table,
                    "sends them under the names of the partitions; run `ALTER PUBLICATION " + name()
                            + " SET (publish_via_partition_root = true)`");
        }
        if (topmost.oid() != table.oid() && publication.isViaRoot()) {
            return missed(
                    table,
                    "sends them under the name " + topmost.id() + "; capture that table, with `table.include.list: "
                            + topmost.id() + "`");
        }
        return restriction(table, publication)
                .map(what ->
                        "The publication '%s' has %s; run `ALTER PUBLICATION %s DROP TABLE ONLY %s; %s` in one transaction"
                                .formatted(
                                        name(),
                                        what,
                                        name(),
                                        table.sql(),
                                        DefaultPublication.addition(table, selection)));
    }

    private Optional<String> restriction(Table table, Publication publication) {
        if (publication.filtersRowsOf(table)) {
            return Optional.of("a row filter for " + table.id() + ", so some rows of the snapshot never change");
        }
        List<Column> omitted = selection.usedColumnsOf(table).stream()
                .filter(column -> !column.isGenerated() && publication.omits(table, column))
                .toList();
        return omitted.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "a column list without " + table.idsOf(omitted) + ", which are not in column.exclude.list");
    }

    private Optional<String> missed(Table table, String why) {
        return Optional.of(
                "The changes of [%s] are missed, because the publication '%s' %s".formatted(table.id(), name(), why));
    }

    private List<String> capturedIds() {
        return selection.capturedIn(schema).stream().map(Table::id).toList();
    }

    private String name() {
        return selection.publicationName();
    }
}
