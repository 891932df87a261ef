package dev.natsbroker.broker.config;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that this server belongs to: the route listener and the routes to solicit.
 *
 * @param name the name of the cluster; null to adopt the name that the other servers use
 * @param host address to bind to
 * @param port TCP port; 0 for no cluster, -1 for a random free port
 * @param advertise {@code host[:port]} advertised to other servers; null for the listen address
 * @param noAdvertise whether to hide the other servers' URLs from clients
 * @param routes seed servers to connect to; the remaining servers are discovered through them
 * @param login the credentials of inbound and outbound routes; null for none
 * @param timeout the authentication timeout of routes; null for the default
 * @param tls TLS of inbound and outbound routes; null for none
 * @param importSubjects subjects that are imported from the other servers
 * @param exportSubjects subjects that are exported to the other servers
 * @param poolSize the number of pooled routes to each server, across which accounts are spread; -1 for a single route as before nats-server
 *     2.10
 * @param accounts accounts with a dedicated route; must be the same on all servers
 * @param connectRetries the number of connection retries for a discovered server; 0 for the default
 * @param connectBackoff whether the delay between connection attempts increases
 * @param pingInterval interval between PINGs; null for the default
 * @param pingMax maximum number of outstanding PINGs; 0 for the default
 * @param writeDeadline how long a write to a route may stall; null for the deadline of clients
 * @param writeTimeout the policy when the write deadline is exceeded
 * @param compression the compression of routes
 */
public record ClusterOptions(
        @Nullable String name,
        String host,
        int port,
        @Nullable String advertise,
        boolean noAdvertise,
        List<ServerUrl> routes,
        @Nullable ServerLogin login,
        @Nullable Duration timeout,
        @Nullable TlsOptions tls,
        SubjectRules importSubjects,
        SubjectRules exportSubjects,
        int poolSize,
        List<String> accounts,
        int connectRetries,
        boolean connectBackoff,
        @Nullable Duration pingInterval,
        int pingMax,
        @Nullable Duration writeDeadline,
        WriteTimeoutPolicy writeTimeout,
        CompressionOptions compression) {

    /** The default number of pooled routes to each server. */
    public static final int DEFAULT_POOL_SIZE = 3;

    /** Validates the ranges and copies the collections. */
    public ClusterOptions {
        ListenOptions.requireOptionalPort("cluster port", port);
        if (name != null && name.indexOf(' ') >= 0) {
            throw new IllegalArgumentException("cluster name cannot contain spaces");
        }
        routes = List.copyOf(routes);
        accounts = List.copyOf(accounts);
    }

    /** Creates options from the components of version 0.2.0, with the default compression. */
    public ClusterOptions(
            @Nullable String name,
            String host,
            int port,
            @Nullable String advertise,
            boolean noAdvertise,
            List<ServerUrl> routes,
            @Nullable ServerLogin login,
            @Nullable Duration timeout,
            @Nullable TlsOptions tls,
            SubjectRules importSubjects,
            SubjectRules exportSubjects,
            int poolSize,
            List<String> accounts,
            int connectRetries,
            boolean connectBackoff,
            @Nullable Duration pingInterval,
            int pingMax,
            @Nullable Duration writeDeadline,
            WriteTimeoutPolicy writeTimeout) {
        this(
                name,
                host,
                port,
                advertise,
                noAdvertise,
                routes,
                login,
                timeout,
                tls,
                importSubjects,
                exportSubjects,
                poolSize,
                accounts,
                connectRetries,
                connectBackoff,
                pingInterval,
                pingMax,
                writeDeadline,
                writeTimeout,
                CompressionOptions.of(CompressionMode.ACCEPT));
    }

    /** Returns the default options. */
    public static ClusterOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Whether this server belongs to a cluster. */
    public boolean enabled() {
        return port != 0;
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.name = name;
        builder.host = host;
        builder.port = port;
        builder.advertise = advertise;
        builder.noAdvertise = noAdvertise;
        builder.routes = routes;
        builder.login = login;
        builder.timeout = timeout;
        builder.tls = tls;
        builder.importSubjects = importSubjects;
        builder.exportSubjects = exportSubjects;
        builder.poolSize = poolSize;
        builder.accounts = accounts;
        builder.connectRetries = connectRetries;
        builder.connectBackoff = connectBackoff;
        builder.pingInterval = pingInterval;
        builder.pingMax = pingMax;
        builder.writeDeadline = writeDeadline;
        builder.writeTimeout = writeTimeout;
        builder.compression = compression;
        return builder;
    }

    /** Builds {@link ClusterOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private @Nullable String name;
        private String host = ListenOptions.DEFAULT_HOST;
        private int port;
        private @Nullable String advertise;
        private boolean noAdvertise;
        private List<ServerUrl> routes = List.of();
        private @Nullable ServerLogin login;
        private @Nullable Duration timeout;
        private @Nullable TlsOptions tls;
        private SubjectRules importSubjects = SubjectRules.allowAll();
        private SubjectRules exportSubjects = SubjectRules.allowAll();
        private int poolSize = DEFAULT_POOL_SIZE;
        private List<String> accounts = List.of();
        private int connectRetries;
        private boolean connectBackoff;
        private @Nullable Duration pingInterval;
        private int pingMax;
        private @Nullable Duration writeDeadline;
        private WriteTimeoutPolicy writeTimeout = WriteTimeoutPolicy.DEFAULT;
        private CompressionOptions compression = CompressionOptions.of(CompressionMode.ACCEPT);

        private Builder() {}

        public Builder name(@Nullable String name) {
            this.name = name;
            return this;
        }

        public Builder host(String host) {
            this.host = host;
            return this;
        }

        public Builder port(int port) {
            this.port = port;
            return this;
        }

        public Builder advertise(@Nullable String advertise) {
            this.advertise = advertise;
            return this;
        }

        public Builder noAdvertise(boolean noAdvertise) {
            this.noAdvertise = noAdvertise;
            return this;
        }

        public Builder routes(List<ServerUrl> routes) {
            this.routes = routes;
            return this;
        }

        public Builder login(@Nullable ServerLogin login) {
            this.login = login;
            return this;
        }

        public Builder timeout(@Nullable Duration timeout) {
            this.timeout = timeout;
            return this;
        }

        public Builder tls(@Nullable TlsOptions tls) {
            this.tls = tls;
            return this;
        }

        public Builder importSubjects(SubjectRules importSubjects) {
            this.importSubjects = importSubjects;
            return this;
        }

        public Builder exportSubjects(SubjectRules exportSubjects) {
            this.exportSubjects = exportSubjects;
            return this;
        }

        public Builder poolSize(int poolSize) {
            this.poolSize = poolSize;
            return this;
        }

        public Builder accounts(List<String> accounts) {
            this.accounts = accounts;
            return this;
        }

        public Builder connectRetries(int connectRetries) {
            this.connectRetries = connectRetries;
            return this;
        }

        public Builder connectBackoff(boolean connectBackoff) {
            this.connectBackoff = connectBackoff;
            return this;
        }

        public Builder pingInterval(@Nullable Duration pingInterval) {
            this.pingInterval = pingInterval;
            return this;
        }

        public Builder pingMax(int pingMax) {
            this.pingMax = pingMax;
            return this;
        }

        public Builder writeDeadline(@Nullable Duration writeDeadline) {
            this.writeDeadline = writeDeadline;
            return this;
        }

        public Builder writeTimeout(WriteTimeoutPolicy writeTimeout) {
            this.writeTimeout = writeTimeout;
            return this;
        }

        public Builder compression(CompressionOptions compression) {
            this.compression = compression;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public ClusterOptions build() {
            return new ClusterOptions(
                    name,
                    host,
                    port,
                    advertise,
                    noAdvertise,
                    routes,
                    login,
                    timeout,
                    tls,
                    importSubjects,
                    exportSubjects,
                    poolSize,
                    accounts,
                    connectRetries,
                    connectBackoff,
                    pingInterval,
                    pingMax,
                    writeDeadline,
                    writeTimeout,
                    compression);
        }
    }
}
