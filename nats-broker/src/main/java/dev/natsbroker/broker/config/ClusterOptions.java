package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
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
        port = ClusterKeys.PORT.checked(port);
        if (name != null && name.indexOf(' ') >= 0) {
            throw new IllegalArgumentException("cluster name cannot contain spaces");
        }
        routes = List.copyOf(routes);
        accounts = List.copyOf(accounts);
    }

    /** Returns the default options. */
    public static ClusterOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Whether this server belongs to a cluster. */
    public boolean enabled() {
        return port != 0;
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .name(name)
                .host(host)
                .port(port)
                .advertise(advertise)
                .noAdvertise(noAdvertise)
                .routes(routes)
                .login(login)
                .timeout(timeout)
                .tls(tls)
                .importSubjects(importSubjects)
                .exportSubjects(exportSubjects)
                .poolSize(poolSize)
                .accounts(accounts)
                .connectRetries(connectRetries)
                .connectBackoff(connectBackoff)
                .pingInterval(pingInterval)
                .pingMax(pingMax)
                .writeDeadline(writeDeadline)
                .writeTimeout(writeTimeout)
                .compression(compression);
    }

    /** Builds {@link ClusterOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder name(@Nullable String name) {
            return with(ClusterKeys.NAME, name);
        }

        public Builder host(String host) {
            return with(ClusterKeys.HOST, host);
        }

        public Builder port(int port) {
            return with(ClusterKeys.PORT, port);
        }

        public Builder advertise(@Nullable String advertise) {
            return with(ClusterKeys.ADVERTISE, advertise);
        }

        public Builder noAdvertise(boolean noAdvertise) {
            return with(ClusterKeys.NO_ADVERTISE, noAdvertise);
        }

        public Builder routes(List<ServerUrl> routes) {
            return with(ClusterKeys.ROUTES, routes);
        }

        public Builder login(@Nullable ServerLogin login) {
            return with(ClusterKeys.USER, login == null ? null : login.user())
                    .with(ClusterKeys.PASSWORD, login == null ? null : login.password());
        }

        public Builder timeout(@Nullable Duration timeout) {
            return with(ClusterKeys.TIMEOUT, timeout);
        }

        public Builder tls(@Nullable TlsOptions tls) {
            return with(ClusterKeys.TLS, tls);
        }

        public Builder importSubjects(SubjectRules importSubjects) {
            return with(ClusterKeys.IMPORTS, importSubjects);
        }

        public Builder exportSubjects(SubjectRules exportSubjects) {
            return with(ClusterKeys.EXPORTS, exportSubjects);
        }

        public Builder poolSize(int poolSize) {
            return with(ClusterKeys.POOL_SIZE, poolSize);
        }

        public Builder accounts(List<String> accounts) {
            return with(ClusterKeys.ACCOUNTS, accounts);
        }

        public Builder connectRetries(int connectRetries) {
            return with(ClusterKeys.CONNECT_RETRIES, connectRetries);
        }

        public Builder connectBackoff(boolean connectBackoff) {
            return with(ClusterKeys.CONNECT_BACKOFF, connectBackoff);
        }

        public Builder pingInterval(@Nullable Duration pingInterval) {
            return with(ClusterKeys.PING_INTERVAL, pingInterval);
        }

        public Builder pingMax(int pingMax) {
            return with(ClusterKeys.PING_MAX, pingMax);
        }

        public Builder writeDeadline(@Nullable Duration writeDeadline) {
            return with(ClusterKeys.WRITE_DEADLINE, writeDeadline);
        }

        public Builder writeTimeout(WriteTimeoutPolicy writeTimeout) {
            return with(ClusterKeys.WRITE_TIMEOUT, writeTimeout);
        }

        public Builder compression(CompressionOptions compression) {
            return with(ClusterKeys.COMPRESSION, compression);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public ClusterOptions build() {
            return new ClusterOptions(
                    get(ClusterKeys.NAME),
                    get(ClusterKeys.HOST),
                    get(ClusterKeys.PORT),
                    get(ClusterKeys.ADVERTISE),
                    get(ClusterKeys.NO_ADVERTISE),
                    get(ClusterKeys.ROUTES),
                    ServerLogin.ofOrNull(get(ClusterKeys.USER), get(ClusterKeys.PASSWORD)),
                    get(ClusterKeys.TIMEOUT),
                    get(ClusterKeys.TLS),
                    get(ClusterKeys.IMPORTS),
                    get(ClusterKeys.EXPORTS),
                    get(ClusterKeys.POOL_SIZE),
                    get(ClusterKeys.ACCOUNTS),
                    get(ClusterKeys.CONNECT_RETRIES),
                    get(ClusterKeys.CONNECT_BACKOFF),
                    get(ClusterKeys.PING_INTERVAL),
                    get(ClusterKeys.PING_MAX),
                    get(ClusterKeys.WRITE_DEADLINE),
                    get(ClusterKeys.WRITE_TIMEOUT),
                    get(ClusterKeys.COMPRESSION));
        }
    }
}
