package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.PropertyForm;
import org.jspecify.annotations.Nullable;

/** The options for threads and metrics, which have no key in {@code nats.conf}. */
public final class EngineKeys {

    static final OptionBlock TOP = new OptionBlock();

    public static final Option<Integer> EVENT_LOOPS = TOP.number(0, "engine.event_loops")
            .withoutKey()
            .fixed("EventLoops")
            .doc(
                    "number of event loops, the threads that serve connections",
                    "half the processors, but at most one for each 96 MiB of heap");
    public static final Option<EngineOptions.Transport> TRANSPORT = TOP.option(
                    OptionType.of(EngineOptions.Transport.class, PropertyForm.PLAIN, entry -> null),
                    EngineOptions.Transport.AUTO,
                    "engine.transport")
            .withoutKey()
            .fixed("Transport")
            .doc("network transport: `auto`, `epoll` or `nio`");
    public static final Option<Boolean> STATUS_PAGE = ofMonitoring(
                    TOP.option(OptionType.BOOLEAN, true, "http_status_page"))
            .doc("whether the [monitoring](../monitoring.md) index page shows the live status");
    public static final Option<Boolean> JETSTREAM_METERS = ofMonitoring(
                    TOP.option(OptionType.BOOLEAN, true, "metrics.jetstream.enabled"))
            .doc("whether to enable JetStream metrics");
    public static final Option<Integer> METERED_STREAMS = ofMonitoring(TOP.number(100, "metrics.jetstream.max_streams"))
            .doc(
                    "maximum streams, and accounts, with individual [metrics](../monitoring.md#metrics); those with the most messages are chosen");
    public static final Option<Integer> METERED_CONSUMERS = ofMonitoring(
                    TOP.number(500, "metrics.jetstream.max_consumers"))
            .doc("maximum consumers with individual metrics; those with the most pending messages are chosen");
    public static final Option<Boolean> EXPORTER_METERS = ofMonitoring(TOP.flag("metrics.exporter.enabled"))
            .doc("whether to add metrics with the names and labels of prometheus-nats-exporter");
    public static final Option<@Nullable String> EXPORTER_PREFIX = ofMonitoring(TOP.text("metrics.exporter.prefix"))
            .doc("name prefix of the exporter's metrics", "`gnatsd` and `jetstream`");

    private EngineKeys() {}

    /** A change is no reason to reject a reload. */
    private static <T extends @Nullable Object> Declaration<T> ofMonitoring(Declaration<T> option) {
        return option.withoutKey().reloadsSilently();
    }
}
