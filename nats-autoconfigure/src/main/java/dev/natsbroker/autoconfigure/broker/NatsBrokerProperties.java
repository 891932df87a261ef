package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.EngineOptions;
import dev.natsbroker.broker.config.WriteTimeoutPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.util.unit.DataSize;

/**
 * Options of a broker that runs in the application. They are named after the keys of {@code nats.conf}, which have the same meaning, defaults
 * and limits. An unknown name is an error: a misspelled {@code authorization} must not leave the broker open.
 *
 * <p>The classes {@code …Keys} beside {@code BrokerOptions} declare and describe the options, for editors and for the manual. Some properties
 * have no component here: {@link NatsBrokerOptionsMapper#bind} reads all.
 *
 * @param enabled Whether to run a broker in the application.
 * @param embeddedMode Whether to run a broker for the application's own use, on a random local port and with JetStream. Ignored if
 *     nats.servers is set, unless the value is always.
 * @param configFile Configuration file in nats.conf syntax. Its values override the properties.
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@ConfigurationProperties(prefix = NatsBrokerProperties.PREFIX, ignoreUnknownFields = false)
public record NatsBrokerProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("false") @Name("embedded") EmbeddedMode embeddedMode,
        @Nullable Path configFile,
        @DefaultValue("0.0.0.0") String host,
        @DefaultValue("4222") int port,
        @DefaultValue("false") boolean proxyProtocol,
        @Nullable String serverName,
        @Nullable String clientAdvertise,
        @DefaultValue List<String> serverTags,
        @DefaultValue Map<String, String> serverMetadata,
        @DefaultValue Map<String, Boolean> featureFlags,
        @DefaultValue("65536") int maxConnections,
        @DefaultValue("4KB") DataSize maxControlLine,
        @DefaultValue("1MB") DataSize maxPayload,
        @DefaultValue("64MB") DataSize maxPending,
        @DefaultValue("0") int maxSubscriptions,
        @DefaultValue("0") int maxSubTokens,
        @DefaultValue("10000") int maxClosedClients,
        @DefaultValue("false") boolean noHeaderSupport,
        @DefaultValue("false") boolean noFastProducerStall,
        @DefaultValue("false") boolean disableSublistCache,
        @DefaultValue Ping ping,
        @DefaultValue("10s") Duration writeDeadline,
        @DefaultValue("default") WriteTimeoutPolicy writeTimeout,
        @DefaultValue LameDuck lameDuck,
        @DefaultValue Log log,
        @Nullable String httpHost,
        @DefaultValue("0") int httpPort,
        @DefaultValue("0") int httpsPort,
        @DefaultValue("/") String httpBasePath,
        @DefaultValue("true") boolean httpStatusPage,
        @DefaultValue Metrics metrics,
        @Nullable Path pidFile,
        @Nullable Path portsFileDir,
        @DefaultValue Authorization authorization,
        @Nullable String noAuthUser,
        @DefaultValue Map<String, Account> accounts,
        @DefaultValue List<Mapping> mappings,
        @Nullable String systemAccount,
        @DefaultValue("false") boolean noSystemAccount,
        @Nullable Tls tls,
        @DefaultValue("false") boolean allowNonTls,
        @DefaultValue JetStream jetstream,
        @DefaultValue Engine engine,
        @DefaultValue @NestedConfigurationProperty WebSocketProperties websocket,
        @DefaultValue @NestedConfigurationProperty ClusterProperties cluster,
        @DefaultValue @NestedConfigurationProperty LeafNodesProperties leafNodes,
        @DefaultValue @NestedConfigurationProperty GatewayProperties gateway) {

    /** Prefix of the property names. */
    public static final String PREFIX = "nats.broker";

    /** Whether an embedded broker runs when no servers are configured. */
    public boolean embedded() {
        return embeddedMode != EmbeddedMode.FALSE;
    }

    /** Detection of stale connections. */
    public record Ping(
            @DefaultValue("2m") Duration interval,
            @DefaultValue("2") int max) {}

    /** Graceful shutdown that gives clients time to reconnect elsewhere. */
    public record LameDuck(
            @DefaultValue("2m") Duration duration,
            @DefaultValue("10s") Duration gracePeriod) {}

    /** Logging settings. Destination and format apply only to the server process; in an application, the broker uses the application's log. */
    public record Log(
            @DefaultValue("false") boolean debug,
            @DefaultValue("false") boolean trace,
            @DefaultValue("false") boolean traceVerbose,
            @DefaultValue("false") boolean traceHeaders,
            @DefaultValue("true") boolean time,
            @DefaultValue("false") boolean timeUtc,
            @Nullable Path file,
            @DefaultValue("0B") DataSize sizeLimit,
            @DefaultValue("0") int maxFiles,
            @DefaultValue("false") boolean syslog,
            @Nullable String remoteSyslog,
            @DefaultValue("0B") DataSize maxTracedMessageLength) {}

    /** Users of the default account. Its string form omits secrets. */
    public record Authorization(
            @Nullable String user,
            @Nullable String password,
            @Nullable String token,
            @Nullable Duration timeout,
            @DefaultValue List<User> users,
            @Nullable Permissions defaultPermissions) {

        @Override
        public String toString() {
            return "Authorization[user=" + user + ", users=" + users + "]";
        }
    }

    /**
     * User with a name and a password or with an NKey. Its string form omits the password.
     *
     * @param user Name of the user.
     * @param password Password, plain or bcrypt.
     * @param nkey Public NKey.
     * @param permissions Permissions of the user.
     * @param allowedConnectionTypes Connection types that the user may use. All by default.
     * @param proxyRequired Whether the user must connect through a trusted proxy.
     * @param limits Rate limits of the user.
     */
    public record User(
            @Nullable String user,
            @Nullable String password,
            @Nullable String nkey,
            @Nullable Permissions permissions,
            @DefaultValue Set<ConnectionType> allowedConnectionTypes,
            @DefaultValue("false") boolean proxyRequired,
            @Nullable UserLimitsProperties limits) {

        @Override
        public String toString() {
            return "User[" + (user == null ? nkey : user) + "]";
        }
    }

    /**
     * Permissions of a user.
     *
     * @param publish Publish permissions.
     * @param subscribe Subscribe permissions. An entry is a subject, or a subject and a queue group.
     * @param allowResponses Permission to respond to received requests.
     */
    public record Permissions(
            @DefaultValue Subjects publish,
            @DefaultValue Subjects subscribe,
            @Nullable AllowResponses allowResponses) {}

    /**
     * Allowed and denied subjects. Deny takes precedence over allow.
     *
     * @param allow Allowed subjects. All by default.
     * @param deny Denied subjects.
     */
    public record Subjects(
            @DefaultValue List<String> allow, @DefaultValue List<String> deny) {}

    /**
     * Permission to respond to received requests.
     *
     * @param max Maximum number of responses to a request. Use -1 for no limit.
     * @param expires Time for which a response is allowed. Use a negative value for no limit.
     */
    public record AllowResponses(
            @DefaultValue("1") int max, @DefaultValue("2m") Duration expires) {}

    /**
     * Account: an isolated subject space.
     *
     * @param users Users of the account.
     * @param defaultPermissions Permissions of users without their own.
     * @param limits Connection limits of the account.
     * @param mappings Subject mappings of the account.
     * @param jetstream JetStream settings of the account. Disabled by default.
     * @param exports Streams and services that the account exports.
     * @param imports Streams and services that the account imports.
     * @param msgTrace Tracing of messages with a sampled traceparent header. None by default.
     * @param nkey Public NKey. Validated but ignored with a warning, because a configured account is identified by its name.
     * @param verifiedSender Subjects on which the server names the publisher in the Nats-Request-Info header.
     */
    public record Account(
            @DefaultValue List<User> users,
            @Nullable Permissions defaultPermissions,
            @DefaultValue AccountLimits limits,
            @DefaultValue List<Mapping> mappings,
            @Nullable AccountJetStream jetstream,
            @NestedConfigurationProperty @DefaultValue List<SharingProperties.Export> exports,
            @NestedConfigurationProperty @DefaultValue List<SharingProperties.Import> imports,
            @NestedConfigurationProperty @Nullable MessageTraceProperties msgTrace,
            @Nullable String nkey,
            @DefaultValue List<String> verifiedSender) {}

    /**
     * Connection limits of an account.
     *
     * @param maxConnections Maximum number of client connections. No limit by default.
     * @param maxSubscriptions Maximum number of subscriptions of a connection. No limit by default.
     * @param maxPayload Maximum size of a message. Defaults to the server's limit.
     * @param maxLeafnodes Maximum number of leaf node connections. No limit by default.
     * @param msgsPerSecond Messages that all its connections together may publish per second. No limit by default.
     * @param bytesPerSecond Headers and payload that all its connections together may publish per second. No limit by default.
     */
    public record AccountLimits(
            @DefaultValue("-1") int maxConnections,
            @DefaultValue("-1") int maxSubscriptions,
            @Nullable DataSize maxPayload,
            @DefaultValue("-1") int maxLeafnodes,
            @DefaultValue("-1") long msgsPerSecond,
            @Nullable DataSize bytesPerSecond) {}

    /** Meters of the broker. */
    public record Metrics(
            @DefaultValue JetStreamMetrics jetstream,
            @DefaultValue @NestedConfigurationProperty ExporterMetricsProperties exporter) {}

    /** Meters of JetStream. */
    public record JetStreamMetrics(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("100") int maxStreams,
            @DefaultValue("500") int maxConsumers) {}

    /**
     * JetStream settings of an account.
     *
     * @param enabled Whether JetStream is enabled for the account.
     * @param maxMemory Maximum total size of memory streams. No limit by default.
     * @param maxFile Maximum total size of file streams. No limit by default.
     * @param maxStreams Maximum number of streams. Use -1 for no limit.
     * @param maxConsumers Maximum number of consumers per stream. Use -1 for no limit.
     * @param maxAckPending Maximum number of unacknowledged messages of a consumer. Use -1 for no limit.
     * @param maxBytesRequired Whether every stream must set a maximum size.
     * @param memoryMaxStreamBytes Upper limit for the maximum size of a memory stream. No limit by default.
     * @param diskMaxStreamBytes Upper limit for the maximum size of a file stream. No limit by default.
     */
    public record AccountJetStream(
            @DefaultValue("true") boolean enabled,
            @Nullable DataSize maxMemory,
            @Nullable DataSize maxFile,
            @DefaultValue("-1") int maxStreams,
            @DefaultValue("-1") int maxConsumers,
            @DefaultValue("-1") int maxAckPending,
            @DefaultValue("false") boolean maxBytesRequired,
            @Nullable DataSize memoryMaxStreamBytes,
            @Nullable DataSize diskMaxStreamBytes) {}

    /**
     * Subject mapping.
     *
     * @param source Source subject, which may contain wildcards.
     * @param destination Destination of all matching messages.
     * @param destinations Weighted destinations, instead of a single destination.
     */
    public record Mapping(
            String source,
            @Nullable String destination,
            @DefaultValue List<Destination> destinations) {}

    /**
     * Destination of a mapping.
     *
     * @param destination Subject or transform.
     * @param weight Share of the messages in percent.
     * @param cluster Name of the cluster in which the destination applies. Any by default.
     */
    public record Destination(
            String destination,
            @DefaultValue("100") int weight,
            @Nullable String cluster) {}

    /** TLS settings of the client listener, from PEM files or an SSL bundle. */
    public record Tls(
            @Nullable String bundle,
            @Nullable Path certFile,
            @Nullable Path keyFile,
            @Nullable Path caFile,
            @DefaultValue List<Certificate> certs,
            @DefaultValue("false") boolean verify,
            @DefaultValue("false") boolean verifyOptional,
            @DefaultValue("false") boolean verifyAndMap,
            @DefaultValue("false") boolean insecure,
            @DefaultValue List<String> cipherSuites,
            @DefaultValue("false") boolean allowInsecureCipherSuites,
            @DefaultValue List<String> curvePreferences,
            @Nullable String minVersion,
            @DefaultValue("2s") Duration timeout,
            @DefaultValue("false") String handshakeFirst,
            @DefaultValue("0") long connectionRateLimit,
            @DefaultValue Set<String> pinnedCerts) {}

    /**
     * Certificate with its key.
     *
     * @param certFile Certificate chain, PEM.
     * @param keyFile Private key, PEM.
     */
    public record Certificate(Path certFile, Path keyFile) {}

    /** JetStream settings of the server: streams, consumers, key-value and object stores. */
    public record JetStream(
            @DefaultValue("false") boolean enabled,
            @Nullable Path storeDir,
            @Nullable DataSize maxMemoryStore,
            @Nullable DataSize maxFileStore,
            @Nullable String domain,
            @DefaultValue("always") String syncInterval,
            @DefaultValue("true") boolean strict,
            @DefaultValue JetStreamLimits limits,
            @DefaultValue("10000") int requestQueueLimit,
            @DefaultValue("0") int infoQueueLimit,
            @DefaultValue("100000") int maxBufferedMsgs,
            @DefaultValue("128MB") DataSize maxBufferedSize,
            @Nullable String uniqueTag,
            @DefaultValue("0") int lanes) {}

    /** Limits for the streams and consumers of all accounts. */
    public record JetStreamLimits(
            @DefaultValue("0") int maxAckPending,
            @DefaultValue("0") int maxRequestBatch,
            @DefaultValue("0s") Duration duplicateWindow,
            @DefaultValue("1000") int defaultMaxConsumers,
            @DefaultValue("0") int maxHaAssets,
            @DefaultValue JetStreamBatch batch) {}

    /** Limits for atomic batches. */
    public record JetStreamBatch(
            @DefaultValue("50") int maxInflightPerStream,
            @DefaultValue("1000") int maxInflightTotal,
            @DefaultValue("1000") int maxMsgs,
            @DefaultValue("10s") Duration timeout) {}

    /** Threads and network transport. */
    public record Engine(
            @DefaultValue("0") int eventLoops,
            @DefaultValue("auto") EngineOptions.Transport transport) {}
}
