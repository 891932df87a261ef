package dev.natsbroker.broker.monitoring.meters;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Registers meters with a common prefix and common tags, and remembers them for their removal. Their values are read when they are scraped. */
record MeterGroup(MeterRegistry registry, String prefix, Tags tags, List<Meter> registered) {

    /** The meters {@code nats.broker.…} of a registry. */
    MeterGroup(MeterRegistry registry) {
        this(registry, "nats.broker.", Tags.empty(), new ArrayList<>());
    }

    MeterGroup below(String name) {
        return new MeterGroup(registry, prefix + name + '.', tags, registered);
    }

    /** @param more names and values in turn */
    MeterGroup tagged(String... more) {
        return new MeterGroup(registry, prefix, tags.and(more), registered);
    }

    void gauge(String name, String description, Supplier<Number> value) {
        registered.add(Gauge.builder(prefix + name, value)
                .description(description)
                .tags(tags)
                .register(registry));
    }

    void counter(String name, String description, Supplier<Number> value) {
        // A meter holds its object only weakly, so the function must not depend on it.
        registered.add(FunctionCounter.builder(
                        prefix + name, registry, unused -> value.get().doubleValue())
                .description(description)
                .tags(tags)
                .register(registry));
    }

    /** A counter for each direction. */
    void inAndOut(String name, String description, Supplier<Number> in, Supplier<Number> out) {
        tagged("direction", "in").counter(name, description, in);
        tagged("direction", "out").counter(name, description, out);
    }

    void timer(String name, String description, LongSupplier count, LongSupplier nanos) {
        registered.add(FunctionTimer.builder(
                        prefix + name,
                        registry,
                        unused -> count.getAsLong(),
                        unused -> (double) nanos.getAsLong(),
                        TimeUnit.NANOSECONDS)
                .description(description)
                .tags(tags)
                .register(registry));
    }

    /** Removes the meters, also those of the groups that share its origin. */
    void remove() {
        registered.forEach(registry::remove);
    }
}
