package dev.natsbroker.autoconfigure.health;

import dev.natsbroker.spring.outbox.Backlog;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.outbox.ParkedMessage;
import java.time.Duration;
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
                    .withDetail("reason", "Rows are parked; retry or discard them")
                    .withDetail(
                            "oldestParked",
                            outbox.parked(SHOWN_ROWS).stream()
                                    .map(NatsOutboxHealthIndicator::describe)
                                    .toList());
        } else if (backlog.waiting().oldest().compareTo(maxDelay) > 0) {
            health.down()
                    .withDetail(
                            "reason",
                            "A row has waited for more than " + maxDelay
                                    + "; see the connection's health, and the column 'reason' of nats_outbox");
        }
    }

    private static String describe(ParkedMessage row) {
        return "Row " + row.id() + " to '" + row.subject() + "': " + row.reason();
    }
}
