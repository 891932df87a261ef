package dev.natsbroker.spring.debezium;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The meters of the sources. A gauge is NaN while its value is not known. */
final class SourceMeters implements MeterBinder {
    private final ChangeSources sources;

    SourceMeters(ChangeSources sources) {
        this.sources = sources;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        sources.all().forEach(source -> bind(source, registry));
    }

    private static void bind(ChangeSource source, MeterRegistry registry) {
        FunctionCounter.builder("nats.source.changes", source, ChangeSource::published)
                .description("Changes that this instance has stored")
                .tag("source", source.name())
                .register(registry);
        Gauge.builder("nats.source.up", () -> source.problems().isEmpty() ? 1 : 0)
                .description("Whether the source works, in whichever instance")
                .tag("source", source.name())
                .register(registry);
        TimeGauge.builder("nats.source.age", () -> millisOf(source.ageOfLastChange()), TimeUnit.MILLISECONDS)
                .description("Time since the database committed the last change that is stored")
                .tag("source", source.name())
                .register(registry);
        Gauge.builder(
                        "nats.source.slot.size",
                        () -> Objects.<Number>requireNonNullElse(
                                source.report().database().retainedBytes(), Double.NaN))
                .description("Log that the database keeps for the source")
                .baseUnit("bytes")
                .tag("source", source.name())
                .register(registry);
    }

    private static double millisOf(@Nullable Duration age) {
        return age == null ? Double.NaN : (double) age.toMillis();
    }
}
