package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Pages;
import dev.natsbroker.broker.monitoring.pages.MonitoringPages;
import dev.natsbroker.broker.runtime.ServerLog;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Meters with the names and labels of prometheus-nats-exporter. Like the exporter, it reads the monitoring pages: when a meter is read, but at
 * most once a second. New and removed series show in this scrape or the next. Thread-safe.
 */
final class ExporterMeters implements AutoCloseable {
    private static final Duration FRESH = Duration.ofSeconds(1);
    private static final String TOTAL = "_total";
    private static final String INFO = "_info";

    private final BrokerView view;
    private final MeterRegistry registry;
    private final Pages pages;
    private final ReentrantLock looking = new ReentrantLock();

    /** Guarded by {@link #looking}. */
    private final Map<Series, Shown> shown = new HashMap<>();

    private volatile Instant lookedAt = Instant.MIN;
    private volatile boolean closed;

    /** A meter and its latest value. */
    private final class Shown {
        private final Meter meter;
        private volatile double value;

        /** Prometheus registries strip these suffixes from the names of gauges, and append them to the names of other meter types. */
        Shown(Series series, double first) {
            value = first;
            String name = series.name();
            if (name.endsWith(TOTAL)) {
                meter = FunctionCounter.builder(name, this, Shown::read)
                        .tags(series.labels())
                        .register(registry);
            } else {
                String ofGauge =
                        name.endsWith(INFO) ? name.substring(0, name.length() - INFO.length()) + ".info" : name;
                meter = Gauge.builder(ofGauge, this, Shown::read)
                        .tags(series.labels())
                        .strongReference(true)
                        .register(registry);
            }
        }

        private double read() {
            refresh();
            return value;
        }
    }

    ExporterMeters(BrokerView view, MeterRegistry registry) {
        this.view = view;
        this.registry = registry;
        this.pages = new MonitoringPages(view, new NoLog(), "/");
    }

    /** Registers or updates the meters; a concurrent caller gets the previous values. */
    void refresh() {
        if (isStale() && looking.tryLock()) {
            try {
                if (!closed && isStale()) {
                    lookedAt = view.now(); // first: the meters registered below may be read immediately
                    show(new ExporterSamples(pages, view.options().monitor().exporterMeters()).read());
                    lookedAt = view.now(); // a slow refresh must not be repeated for the next meter
                }
            } finally {
                looking.unlock();
            }
        }
    }

    private boolean isStale() {
        Instant last = lookedAt;
        return last.equals(Instant.MIN)
                || Duration.between(last, view.now()).abs().compareTo(FRESH) >= 0;
    }

    private void show(Map<Series, Double> samples) {
        for (Iterator<Map.Entry<Series, Shown>> all = shown.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Series, Shown> each = all.next();
            if (!samples.containsKey(each.getKey())) {
                registry.remove(each.getValue().meter);
                all.remove();
            }
        }
        samples.forEach((series, value) ->
                shown.computeIfAbsent(series, added -> new Shown(added, value)).value = value);
    }

    /** Removes the meters. */
    @Override
    public void close() {
        closed = true;
        looking.lock();
        try {
            show(Map.of());
        } finally {
            looking.unlock();
        }
    }

    /** A scrape is not a health check, so its failures are not logged. */
    private static final class NoLog implements ServerLog {
        @Override
        public void write(Level level, String text) {}

        @Override
        public boolean isEnabled(Level level) {
            return false;
        }
    }
}
