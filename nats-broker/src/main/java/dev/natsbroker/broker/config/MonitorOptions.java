package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP monitoring endpoints and the meters. At most one of the two ports may be set.
 *
 * @param host address to bind to; null for the address of the client listener
 * @param httpPort port of plain HTTP; 0 for off, -1 for a random free port
 * @param httpsPort port of HTTPS; 0 for off, -1 for a random free port
 * @param basePath path prefix of the endpoints, starting with a slash
 * @param jetStreamMeters meters of JetStream
 * @param statusPage whether the index page also shows the state of the server
 * @param exporterMeters meters with the names of prometheus-nats-exporter
 */
public record MonitorOptions(
        @Nullable String host,
        int httpPort,
        int httpsPort,
        String basePath,
        JetStreamMeterOptions jetStreamMeters,
        boolean statusPage,
        ExporterMeterOptions exporterMeters) {

    /** Validates the ranges and copies the collections. */
    public MonitorOptions {
        httpPort = MonitorKeys.HTTP_PORT.checked(httpPort);
        httpsPort = MonitorKeys.HTTPS_PORT.checked(httpsPort);
    }

    /** Returns the default options. */
    public static MonitorOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .host(host)
                .httpPort(httpPort)
                .httpsPort(httpsPort)
                .basePath(basePath)
                .jetStreamMeters(jetStreamMeters)
                .statusPage(statusPage)
                .exporterMeters(exporterMeters);
    }

    /** Whether any endpoint is served. */
    public boolean enabled() {
        return httpPort != 0 || httpsPort != 0;
    }

    /** Builds {@link MonitorOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder host(@Nullable String host) {
            return with(MonitorKeys.HOST, host);
        }

        public Builder httpPort(int httpPort) {
            return with(MonitorKeys.HTTP_PORT, httpPort);
        }

        public Builder httpsPort(int httpsPort) {
            return with(MonitorKeys.HTTPS_PORT, httpsPort);
        }

        public Builder basePath(String basePath) {
            return with(MonitorKeys.BASE_PATH, basePath);
        }

        public Builder jetStreamMeters(JetStreamMeterOptions jetStreamMeters) {
            return with(EngineKeys.JETSTREAM_METERS, jetStreamMeters.enabled())
                    .with(EngineKeys.METERED_STREAMS, jetStreamMeters.maxStreams())
                    .with(EngineKeys.METERED_CONSUMERS, jetStreamMeters.maxConsumers());
        }

        public Builder statusPage(boolean statusPage) {
            return with(EngineKeys.STATUS_PAGE, statusPage);
        }

        public Builder exporterMeters(ExporterMeterOptions exporterMeters) {
            return with(EngineKeys.EXPORTER_METERS, exporterMeters.enabled())
                    .with(EngineKeys.EXPORTER_PREFIX, exporterMeters.prefix());
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public MonitorOptions build() {
            return new MonitorOptions(
                    get(MonitorKeys.HOST),
                    get(MonitorKeys.HTTP_PORT),
                    get(MonitorKeys.HTTPS_PORT),
                    get(MonitorKeys.BASE_PATH),
                    new JetStreamMeterOptions(
                            get(EngineKeys.JETSTREAM_METERS),
                            get(EngineKeys.METERED_STREAMS),
                            get(EngineKeys.METERED_CONSUMERS)),
                    get(EngineKeys.STATUS_PAGE),
                    new ExporterMeterOptions(get(EngineKeys.EXPORTER_METERS), get(EngineKeys.EXPORTER_PREFIX)));
        }
    }
}
