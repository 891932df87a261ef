package dev.natsbroker.autoconfigure.health;

import dev.natsbroker.spring.outbox.Backlog;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.outbox.OutboxRows;
import dev.natsbroker.spring.outbox.ParkedMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** DOWN while a row of the outbox is parked or overdue. A restart mends neither, so this does not belong into liveness. */
final class NatsOutboxHealthIndicator extends AbstractHealthIndicator {
    private static final int SHOWN_ROWS = 5;

    private final JdbcOutbox outbox;
    private final Duration maxDelay;

    NatsOutboxHealthIndicator(JdbcOutbox outbox, Duration maxDelay) {
        super("The outbox cannot be read");
        this.outbox = outbox;
        this.maxDelay = maxDelay;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        Backlog backlog = outbox.backlog();
        health.up()
                .withDetail("waiting", backlog.waiting().count())
                .withDetail("oldestWaiting", backlog.waiting().oldest().toString())
                .withDetail("parked", backlog.parked().count());
        if (backlog.parked().count() > 0) {
            health.down()
                    .withDetail("reason", "Rows are parked; retry or discard them, as with /actuator/natsoutbox")
                    .withDetail("oldestParked", oldestParked());
        } else if (backlog.waiting().oldest().compareTo(maxDelay) > 0) {
            health.down()
                    .withDetail(
                            "reason",
                            "A row has waited for more than " + maxDelay
                                    + "; see the connection's health, and the column 'reason' of the outbox's table");
        }
    }

    private List<String> oldestParked() {
        Map<String, OutboxRows> databases = outbox.databases();
        return databases.entrySet().stream()
                .flatMap(database -> database.getValue().parked(SHOWN_ROWS).stream()
                        .map(row -> describe(row, databases.size() == 1 ? "" : " of '" + database.getKey() + "'")))
                .limit(SHOWN_ROWS)
                .toList();
    }

    private static String describe(ParkedMessage row, String database) {
        return "Row " + row.id() + database + " to '" + row.subject() + "': " + row.reason();
    }
}
