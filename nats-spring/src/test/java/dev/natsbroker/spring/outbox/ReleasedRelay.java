package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.outbox.table.Columns;
import dev.natsbroker.spring.outbox.table.Dialect;
import dev.natsbroker.spring.outbox.table.NewRow;
import dev.natsbroker.spring.outbox.table.OutboxRow;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.springframework.jdbc.core.JdbcTemplate;

/** An instance of 0.4.0, reduced to its statements and their order. Never adapt it to a later release. Owned by one thread. */
final class ReleasedRelay {
    private final JdbcTemplate jdbc;
    private final Dialect dialect;
    private final JetStream jetStream;
    private final String owner = UUID.randomUUID().toString();

    ReleasedRelay(JdbcTemplate jdbc, Dialect dialect, JetStream jetStream) {
        this.jdbc = jdbc;
        this.dialect = dialect;
        this.jetStream = jetStream;
    }

    void insert(NewRow row) {
        jdbc.update(
                "INSERT INTO nats_outbox (key_hash, ordering_key, subject, headers, payload, bytes, created_at)"
                        + " VALUES (?, ?, ?, ?, ?, ?, " + dialect.now() + ")",
                row.keyHash(),
                row.key(),
                row.subject(),
                row.headers(),
                row.payload(),
                row.bytes());
    }

    /** What a commit sets off. If the lease is refused it does not ask again, and relies on the holder. */
    void wake() throws IOException, JetStreamApiException {
        boolean hasLease = false;
        while (true) {
            List<Long> ids =
                    jdbc.queryForList("SELECT id FROM nats_outbox ORDER BY key_hash, id LIMIT 500", Long.class);
            if (ids.isEmpty() && hasLease) {
                jdbc.update("UPDATE nats_outbox_lease SET holder = NULL WHERE id = 1 AND holder = ?", owner);
                hasLease = false;
            } else if (ids.isEmpty() || !(hasLease || takeLease())) {
                return;
            } else {
                hasLease = true;
                publish(ids.stream().map(Object::toString).toList());
            }
        }
    }

    private boolean takeLease() {
        String update = "UPDATE nats_outbox_lease SET holder = ?, expires_at = " + dialect.nowPlusMillis()
                + " WHERE id = 1 AND (holder IS NULL OR holder = ? OR expires_at < " + dialect.now() + ")";
        return jdbc.update(update, owner, OutboxFixture.NEVER.toMillis(), owner) == 1;
    }

    private void publish(List<String> ids) throws IOException, JetStreamApiException {
        List<OutboxRow> rows = jdbc.query(
                "SELECT id, key_hash, subject, headers, payload, attempts FROM nats_outbox" + Dialect.whereIdIn(ids)
                        + " ORDER BY id",
                (row, number) -> new OutboxRow(
                        row.getLong(1), row.getLong(2), row.getString(3), row.getString(4), row.getBytes(5), 0));
        for (OutboxRow row : rows) {
            jetStream.publish(row.subject(), Columns.headers(row.headers()), row.payload());
        }
        jdbc.update(dialect.deleteByIds("nats_outbox", ids));
    }
}
