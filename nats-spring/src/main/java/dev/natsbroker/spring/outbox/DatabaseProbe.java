package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.outbox.table.Columns;
import dev.natsbroker.spring.outbox.table.Tables;
import io.r2dbc.spi.Connection;
import io.r2dbc.spi.ConnectionFactory;
import java.time.Duration;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * A row with a random id that is written through JDBC, so an R2DBC connection that sees it leads to the relay's tables. It is in the inbox's
 * table, from which nothing is published. Thread-safe.
 */
final class DatabaseProbe {
    private static final Logger log = LoggerFactory.getLogger(R2dbcOutbox.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Tables tables;
    private final String query;
    private final byte[] id = Columns.digest(UUID.randomUUID().toString());

    /** {@code marker} is the R2DBC driver's marker for a first parameter. */
    DatabaseProbe(Tables tables, String marker) {
        this.tables = tables;
        this.query = "SELECT 1 FROM " + tables.inbox() + " WHERE id = " + marker;
    }

    /** Blocks, and leaves no row. */
    void requireSeenThrough(ConnectionFactory factory) {
        write();
        boolean isSeen;
        try {
            isSeen = Boolean.TRUE.equals(Mono.usingWhen(factory.create(), this::isSeen, R2dbcTransactions::release)
                    .block(TIMEOUT));
        } catch (RuntimeException e) {
            throw new NatsException(notTheSame("cannot read " + tables.inbox() + " (" + e.getMessage() + ")"), e);
        } finally {
            remove();
        }
        if (!isSeen) {
            throw new NatsException(notTheSame("does not see a row that the relay has written"), null);
        }
    }

    private static String notTheSame(String finding) {
        return "The R2DBC ConnectionFactory " + finding + ", so messages would be committed and never sent. Let"
                + " spring.r2dbc.url and the relay's spring.datasource.url lead to the same database and schema";
    }

    /** A row that is missed is written again, since the inbox may have been pruned or emptied. */
    Mono<Boolean> leadsToRelay(Connection connection, Scheduler blocking) {
        return isSeen(connection)
                .filter(Boolean::booleanValue)
                .switchIfEmpty(
                        Mono.fromRunnable(this::write).subscribeOn(blocking).then(isSeen(connection)));
    }

    private Mono<Boolean> isSeen(Connection connection) {
        return Flux.defer(() -> connection.createStatement(query).bind(0, id).execute())
                .concatMap(result -> result.map(row -> true))
                .last(false);
    }

    void write() {
        String insert = "INSERT INTO " + tables.inbox() + " (id, consumer, message_id, created_at)"
                + " VALUES (?, 'R2DBC probe', '', " + tables.dialect().now() + ")";
        tables.autoCommit(jdbc -> tables.insertIfAbsent(jdbc, insert, new Object[] {id}));
    }

    void remove() {
        try {
            tables.autoCommit(
                    jdbc -> jdbc.update("DELETE FROM " + tables.inbox() + " WHERE id = ?", new Object[] {id}));
        } catch (RuntimeException e) {
            log.debug("The probe stays in {}, where it does no harm", tables.inbox(), e);
        }
    }
}
