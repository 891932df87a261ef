package dev.natsbroker.spring.debezium.catalog;

import dev.natsbroker.spring.NatsException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the publication of a source, and adds the tables that come to match its filters. Thread-safe; calls block.
 *
 * <p>Design note: Debezium's {@code all_tables} makes PostgreSQL refuse updates in any table without a replica identity. Its {@code filtered} fails while no
 * table matches, misses tables that are created later, and removes those that an instance with a newer configuration needs. This class never removes one.
 */
public final class DefaultPublication {
    private static final Logger log = LoggerFactory.getLogger(DefaultPublication.class);

    /** The comment by which a source knows a publication that it may change. Stored in databases. */
    private static final String MARK = "Maintained by nats-spring-debezium";

    /** A little longer than autovacuum takes to give way. Writers do not queue behind this lock. */
    private static final String LOCK_TIMEOUT = "SET LOCAL lock_timeout = '1500ms'; ";

    /** What an open transaction has written before would be in no change, and in no resync that begins before its commit. Writers do queue behind this lock. */
    private static final String AWAIT_WRITERS = "; SET LOCAL lock_timeout = '500ms'; LOCK %s IN SHARE MODE";

    /** How long an operator has, in heartbeats, to create a publication that was dropped. */
    private static final int GRACE_HEARTBEATS = 3;

    private static final Duration GRACE_MIN = Duration.ofSeconds(5);

    private final Connections connections;
    private final Selection selection;
    private final boolean isEnabled;
    private final Duration grace;
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();

    /** By the database's clock. */
    private volatile @Nullable Instant missingSince;

    /** @param isEnabled false if the application has chosen one of Debezium's modes; it then only warns */
    public DefaultPublication(Connections connections, Selection selection, boolean isEnabled, Duration heartbeat) {
        this.connections = connections;
        this.selection = selection;
        this.isEnabled = isEnabled && selection.usesPublication();
        this.grace = Collections.max(List.of(GRACE_MIN, heartbeat.multipliedBy(GRACE_HEARTBEATS)));
    }

    /** @throws NatsException if the publication cannot be created; a table that cannot be added is left to the health */
    public void maintain() {
        Schema schema = CatalogReader.read(connections, selection);
        Publication publication = schema.publication().orElse(null);
        boolean mayWrite = isEnabled && !schema.server().isStandby();
        if (publication != null) {
            missingSince = null;
            warnOfRefusedWrites(schema, publication);
            if (mayWrite && publication.comment().equals(MARK)) {
                neededTables(schema, selection)
                        .filter(table -> !publication.has(table))
                        .forEach(this::add);
            }
        } else if (mayWrite
                && (!schema.server().hasSlot() || hasGraceEnded(schema.server().time()))) {
            create(creation(schema, selection));
        }
    }

    private boolean hasGraceEnded(Instant now) {
        Instant since = Objects.requireNonNullElse(missingSince, now);
        missingSince = since;
        return now.isAfter(since.plus(grace));
    }

    private void create(String creation) {
        try {
            execute(creation + "; COMMENT ON PUBLICATION " + selection.publicationName() + " IS '" + MARK + "'");
            missingSince = null;
        } catch (SQLException e) {
            throw new NatsException(
                    "The publication '%s' cannot be created (%s); run `%s` as a user who may"
                            .formatted(selection.publicationName(), e.getMessage(), creation),
                    e);
        }
    }

    private void add(Table table) {
        try {
            execute(addition(table, selection) + AWAIT_WRITERS.formatted(table.sql()));
        } catch (SQLException e) {
            warnOnce("The table %s cannot be added to the publication '%s' yet: %s"
                    .formatted(table.id(), selection.publicationName(), e.getMessage()));
        }
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = connections.open(Connections.TIMEOUT);
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute(LOCK_TIMEOUT + sql);
            connection.commit();
        }
        log.info("Ran in PostgreSQL at {}: {}", connections.address(), sql);
    }

    /** Not a problem of the health: the stream is right, and many such tables only get inserts. */
    private void warnOfRefusedWrites(Schema schema, Publication publication) {
        schema.tables().stream()
                .filter(table -> publication.needsReplicaIdentity() && !table.hasReplicaIdentity())
                .filter(table -> table.isLogged() && !table.isPartitioned() && !table.isForeign())
                .filter(table -> schema.withAncestors(table).anyMatch(publication::has))
                .forEach(table -> warnOnce(
                        "PostgreSQL refuses updates and deletes in %s, which is in the publication '%s' and has no replica identity; run `ALTER TABLE %s REPLICA IDENTITY FULL`, or use a publication without it"
                                .formatted(table.id(), selection.publicationName(), table.sql())));
    }

    private void warnOnce(String warning) {
        if (warnings.add(warning)) {
            log.warn("{}", warning);
        }
    }

    static String creation(Schema schema, Selection selection) {
        String tables = neededTables(schema, selection)
                .map(table -> "ONLY " + table.sql())
                .collect(Collectors.joining(", "));
        String listed = tables.isEmpty() ? "" : " FOR TABLE " + tables;
        // Or PostgreSQL refuses updates in a table that has such a column and REPLICA IDENTITY FULL.
        String generated = schema.server().majorVersion() >= 18 ? ", publish_generated_columns = stored" : "";
        return "CREATE PUBLICATION %s%s WITH (publish = '%s', publish_via_partition_root = %s%s)"
                .formatted(
                        selection.publicationName(),
                        selection.hasTableFilter() ? listed : " FOR ALL TABLES",
                        String.join(", ", selection.operations()),
                        selection.isViaRoot(),
                        generated);
    }

    static String addition(Table table, Selection selection) {
        return "ALTER PUBLICATION " + selection.publicationName() + " ADD TABLE ONLY " + table.sql();
    }

    /** A heartbeat that writes to a table advances the slot only if that table is published. */
    private static Stream<Table> neededTables(Schema schema, Selection selection) {
        return schema.tables().stream()
                .filter(Table::isLogged)
                .filter(table -> selection.isRead(table, schema) || selection.isWrittenByHeartbeats(table));
    }
}
