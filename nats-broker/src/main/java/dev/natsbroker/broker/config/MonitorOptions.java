package dev.natsbroker.broker.config;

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
        ListenOptions.requireOptionalPort("http_port", httpPort);
        ListenOptions.requireOptionalPort("https_port", httpsPort);
    }

    /** Creates options without the meters of prometheus-nats-exporter. */
    public MonitorOptions(
            @Nullable String host,
            int httpPort,
            int httpsPort,
            String basePath,
            JetStreamMeterOptions jetStreamMeters,
            boolean statusPage) {
        this(host, httpPort, httpsPort, basePath, jetStreamMeters, statusPage, ExporterMeterOptions.defaults());
    }

    /** Creates options with the status page enabled. */
    public MonitorOptions(
            @Nullable String host,
            int httpPort,
            int httpsPort,
            String basePath,
            JetStreamMeterOptions jetStreamMeters) {
        this(host, httpPort, httpsPort, basePath, jetStreamMeters, true);
    }

    /** Returns the default options. */
    public static MonitorOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.host = host;
        builder.httpPort = httpPort;
        builder.httpsPort = httpsPort;
        builder.basePath = basePath;
        builder.jetStreamMeters = jetStreamMeters;
        builder.statusPage = statusPage;
        builder.exporterMeters = exporterMeters;
        return builder;
    }

    /** Whether any endpoint is served. */
    public boolean enabled() {
        return httpPort != 0 || httpsPort != 0;
    }

    /** Builds {@link MonitorOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private @Nullable String host;
        private int httpPort;
        private int httpsPort;
        private String basePath = "/";
        private JetStreamMeterOptions jetStreamMeters = JetStreamMeterOptions.defaults();
        private boolean statusPage = true;
        private ExporterMeterOptions exporterMeters = ExporterMeterOptions.defaults();

        private Builder() {}

        public Builder host(@Nullable String host) {
            this.host = host;
            return this;
        }

        public Builder httpPort(int httpPort) {
            this.httpPort = httpPort;
            return this;
        }

        public Builder httpsPort(int httpsPort) {
            this.httpsPort = httpsPort;
            return this;
        }

        public Builder basePath(String basePath) {
            this.basePath = basePath;
            return this;
        }

        public Builder jetStreamMeters(JetStreamMeterOptions jetStreamMeters) {
            this.jetStreamMeters = jetStreamMeters;
            return this;
        }

        public Builder statusPage(boolean statusPage) {
            this.statusPage = statusPage;
            return this;
        }

        public Builder exporterMeters(ExporterMeterOptions exporterMeters) {
            this.exporterMeters = exporterMeters;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public MonitorOptions build() {
            return new MonitorOptions(host, httpPort, httpsPort, basePath, jetStreamMeters, statusPage, exporterMeters);
        }
    }
}
