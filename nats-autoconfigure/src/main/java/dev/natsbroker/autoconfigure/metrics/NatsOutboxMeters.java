package dev.natsbroker.autoconfigure.metrics;

import dev.natsbroker.spring.outbox.Backlog;
import dev.natsbroker.spring.outbox.JdbcInbox;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import dev.natsbroker.spring.outbox.Rows;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Number and age of the rows of outbox and inbox. They are NaN while the database does not respond. */
final class NatsOutboxMeters implements MeterBinder {
    private final SharedQuery<Backlog> backlog;
    private final @Nullable SharedQuery<Rows> handled;

    NatsOutboxMeters(JdbcOutbox outbox, @Nullable JdbcInbox inbox) {
        this.backlog = new SharedQuery<>(outbox::backlog);
        this.handled = inbox == null ? null : new SharedQuery<>(inbox::rows);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        bind(
                registry,
                "outbox",
                Tags.of("state", "waiting"),
                () -> backlog.result().map(Backlog::waiting));
        bind(
                registry,
                "outbox",
                Tags.of("state", "parked"),
                () -> backlog.result().map(Backlog::parked));
        if (handled != null) {
            bind(registry, "inbox", Tags.empty(), handled::result);
        }
    }

    private static void bind(MeterRegistry registry, String table, Tags tags, Supplier<Optional<Rows>> rows) {
        Gauge.builder(
                        "nats." + table + ".rows",
                        () -> rows.get().map(some -> (double) some.count()).orElse(Double.NaN))
                .description("Rows in the " + table)
                .tags(tags)
                .register(registry);
        TimeGauge.builder(
                        "nats." + table + ".age",
                        () -> rows.get()
                                .map(some -> (double) some.oldest().toMillis())
                                .orElse(Double.NaN),
                        TimeUnit.MILLISECONDS)
                .description("Age of the oldest row in the " + table)
                .tags(tags)
                .register(registry);
    }
}
