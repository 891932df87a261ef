package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Pages;
import dev.natsbroker.broker.monitoring.pages.MonitoringPages;
import dev.natsbroker.broker.runtime.ServerLog;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;

/**
 * Meters with the names and labels of prometheus-nats-exporter. Like the exporter, it reads the monitoring pages: when a meter is read.
 * New and removed series show in this scrape or the next. Thread-safe.
 */
final class ExporterMeters {
    private static final String TOTAL = "_total";
    private static final String INFO = "_info";

    private final MeterRegistry registry;
    private final Refresher refresher;

    /** Guarded by the {@link #refresher}. */
    private final Map<Series, Shown> shown = new HashMap<>();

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
            refresher.refresh();
            return value;
        }
    }

    ExporterMeters(BrokerView view, MeterRegistry registry) {

        this.registry = registry;
        Pages pages = new MonitoringPages(view, new NoLog(), "/");
        this.refresher = new Refresher(
                view,
                () -> show(new ExporterSamples(pages, view.options().monitor().exporterMeters()).read()));
    }

    void bind() {
        refresher.refresh();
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
    void close() {
        refresher.close(() -> show(Map.of()));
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
