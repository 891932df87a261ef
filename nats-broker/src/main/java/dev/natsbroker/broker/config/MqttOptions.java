package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT listener and its sessions.
 *
 * @param host address to bind to
 * @param port TCP port; 0 for off, -1 for a random free port
 * @param tls TLS of the port; null for none
 * @param authorization overrides the server's authorization, which applies to anything not set here; cannot have users
 * @param ackWait after which an unacknowledged message is resent to an MQTT 3.1.1 client; zero selects the default of 30 seconds
 * @param maxAckPending unacknowledged messages of a session, up to 65,535; 0 selects the default of 1,024
 * @param jsDomain the JetStream domain that stores sessions and messages; null for the server's own
 * @param jsApiTimeout how long to wait for JetStream; zero selects the default of 5 seconds
 * @param streamReplicas replicas of the MQTT streams when they are created; 0 to derive them from the size of the cluster
 * @param consumerMemoryStorage whether the consumers of sessions keep their state in memory
 * @param consumerInactiveThreshold after which the consumer of a disconnected session is deleted; zero for never
 * @param rejectQos2Publish whether a client that publishes with QoS 2 is disconnected
 * @param downgradeQos2Subscribe whether a subscription with QoS 2 is granted QoS 1
 * @param maxKeepAlive the longest keep alive of an MQTT 5 client, in whole seconds up to 65,535; zero for no limit
 * @param maxSessionExpiry the longest time that a disconnected session is kept; zero for no limit
 * @param maxRetainedMessages retained messages of each account, applied when their stream is created; -1 for no limit
 * @param maxQueuedMessages messages that wait for one session or shared subscription, beyond which the oldest are dropped; -1 for no limit
 * @param maxQueuedBytes the size of these messages as they are stored; -1 for no limit
 * @param maxQueuedAge the age of these messages, in whole seconds; zero for no limit
 * @param maxSessions kept sessions of each account; -1 for no limit
 * @param maxSessionFilters topic filters of all kept sessions of each account; -1 for no limit
 * @param maxNewSessionsPerMinute client ids of each account that may begin a kept session on this server in a minute; -1 for no limit
 */
public record MqttOptions(
        String host,
        int port,
        @Nullable TlsOptions tls,
        AuthorizationOptions authorization,
        Duration ackWait,
        int maxAckPending,
        @Nullable String jsDomain,
        Duration jsApiTimeout,
        int streamReplicas,
        boolean consumerMemoryStorage,
        Duration consumerInactiveThreshold,
        boolean rejectQos2Publish,
        boolean downgradeQos2Subscribe,
        Duration maxKeepAlive,
        Duration maxSessionExpiry,
        long maxRetainedMessages,
        long maxQueuedMessages,
        long maxQueuedBytes,
        Duration maxQueuedAge,
        long maxSessions,
        long maxSessionFilters,
        long maxNewSessionsPerMinute) {

    private static final Duration DEFAULT_ACK_WAIT = Duration.ofSeconds(30);
    private static final Duration DEFAULT_JS_API_TIMEOUT = Duration.ofSeconds(5);
    private static final int DEFAULT_MAX_ACK_PENDING = 1024;
    private static final long DEFAULT_MAX_QUEUED_MESSAGES = 1_000_000;
    private static final long DEFAULT_MAX_QUEUED_BYTES = 1L << 30;
    private static final long DEFAULT_MAX_SESSIONS = 1_000_000;
    private static final long DEFAULT_MAX_SESSION_FILTERS = 10_000_000;
    private static final long DEFAULT_MAX_NEW_SESSIONS_PER_MINUTE = 250_000;
    private static final int MAX_TWO_BYTES = 0xFFFF;
    private static final long MAX_FOUR_BYTES = 0xFFFF_FFFFL;
    private static final int MAX_REPLICAS = 5;

    /** Validates the ranges and fills in the defaults. */
    public MqttOptions {
        ListenOptions.requireOptionalPort("mqtt port", port);
        require(authorization.users().isEmpty(), "mqtt authorization cannot have users: add them to the server's own");
        require(!ackWait.isNegative(), "ack wait must be a positive value");
        require(!jsApiTimeout.isNegative(), "JS API timeout must be a positive value");
        require(
                !consumerInactiveThreshold.isNegative(),
                "mqtt consumer_inactive_threshold is negative: use a positive duration, or 0 for never");
        requireUpTo("max_ack_pending", maxAckPending, MAX_TWO_BYTES);
        requireUpTo("stream_replicas", streamReplicas, MAX_REPLICAS);
        requireSeconds("max_keep_alive", maxKeepAlive, MAX_TWO_BYTES);
        requireSeconds("max_session_expiry", maxSessionExpiry, MAX_FOUR_BYTES);
        requireLimit("max_retained_messages", maxRetainedMessages);
        requireLimit("max_queued_messages", maxQueuedMessages);
        requireLimit("max_queued_bytes", maxQueuedBytes);
        requireSeconds("max_queued_age", maxQueuedAge, MAX_FOUR_BYTES);
        requireLimit("max_sessions", maxSessions);
        requireLimit("max_session_filters", maxSessionFilters);
        requireLimit("max_new_sessions_per_minute", maxNewSessionsPerMinute);
        ackWait = ackWait.isZero() ? DEFAULT_ACK_WAIT : ackWait;
        maxAckPending = maxAckPending == 0 ? DEFAULT_MAX_ACK_PENDING : maxAckPending;
        jsDomain = jsDomain == null || jsDomain.isEmpty() ? null : jsDomain;
        jsApiTimeout = jsApiTimeout.isZero() ? DEFAULT_JS_API_TIMEOUT : jsApiTimeout;
    }

    /** The options of release 0.3.0, with the default limits of queues and sessions. */
    public MqttOptions(
            String host,
            int port,
            @Nullable TlsOptions tls,
            AuthorizationOptions authorization,
            Duration ackWait,
            int maxAckPending,
            @Nullable String jsDomain,
            Duration jsApiTimeout,
            int streamReplicas,
            boolean consumerMemoryStorage,
            Duration consumerInactiveThreshold,
            boolean rejectQos2Publish,
            boolean downgradeQos2Subscribe,
            Duration maxKeepAlive,
            Duration maxSessionExpiry,
            long maxRetainedMessages) {
        this(
                host,
                port,
                tls,
                authorization,
                ackWait,
                maxAckPending,
                jsDomain,
                jsApiTimeout,
                streamReplicas,
                consumerMemoryStorage,
                consumerInactiveThreshold,
                rejectQos2Publish,
                downgradeQos2Subscribe,
                maxKeepAlive,
                maxSessionExpiry,
                maxRetainedMessages,
                DEFAULT_MAX_QUEUED_MESSAGES,
                DEFAULT_MAX_QUEUED_BYTES,
                Duration.ZERO,
                DEFAULT_MAX_SESSIONS,
                DEFAULT_MAX_SESSION_FILTERS,
                DEFAULT_MAX_NEW_SESSIONS_PER_MINUTE);
    }

    private static void requireLimit(String key, long value) {
        require(
                value > 0 || value == -1,
                "mqtt " + key + " is " + value + ": use a positive number, or -1 for no limit");
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static void requireUpTo(String key, int value, int max) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException("mqtt " + key + " is " + value + ": use a number from 0 to " + max);
        }
    }

    private static void requireSeconds(String key, Duration value, long max) {
        if (value.isNegative() || value.toNanosPart() != 0 || value.toSeconds() > max) {
            throw new IllegalArgumentException("mqtt " + key + " is " + GoFormat.duration(value)
                    + ": use whole seconds up to " + max + ", or 0 for no limit");
        }
    }

    /** Returns the default options. */
    public static MqttOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Whether the MQTT listener is enabled. */
    public boolean enabled() {
        return port != 0;
    }

    /** The time in which an MQTT client of {@code server} must authenticate. */
    public Duration authTimeout(BrokerOptions server) {
        return Objects.requireNonNullElseGet(authorization.timeout(), server::authTimeout);
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.host = host;
        builder.port = port;
        builder.tls = tls;
        builder.authorization = authorization;
        builder.ackWait = ackWait;
        builder.maxAckPending = maxAckPending;
        builder.jsDomain = jsDomain;
        builder.jsApiTimeout = jsApiTimeout;
        builder.streamReplicas = streamReplicas;
        builder.consumerMemoryStorage = consumerMemoryStorage;
        builder.consumerInactiveThreshold = consumerInactiveThreshold;
        builder.rejectQos2Publish = rejectQos2Publish;
        builder.downgradeQos2Subscribe = downgradeQos2Subscribe;
        builder.maxKeepAlive = maxKeepAlive;
        builder.maxSessionExpiry = maxSessionExpiry;
        builder.maxRetainedMessages = maxRetainedMessages;
        builder.maxQueuedMessages = maxQueuedMessages;
        builder.maxQueuedBytes = maxQueuedBytes;
        builder.maxQueuedAge = maxQueuedAge;
        builder.maxSessions = maxSessions;
        builder.maxSessionFilters = maxSessionFilters;
        builder.maxNewSessionsPerMinute = maxNewSessionsPerMinute;
        return builder;
    }

    /** Builds {@link MqttOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private String host = ListenOptions.DEFAULT_HOST;
        private int port;
        private @Nullable TlsOptions tls;
        private AuthorizationOptions authorization = AuthorizationOptions.defaults();
        private Duration ackWait = DEFAULT_ACK_WAIT;
        private int maxAckPending = DEFAULT_MAX_ACK_PENDING;
        private @Nullable String jsDomain;
        private Duration jsApiTimeout = DEFAULT_JS_API_TIMEOUT;
        private int streamReplicas;
        private boolean consumerMemoryStorage;
        private Duration consumerInactiveThreshold = Duration.ZERO;
        private boolean rejectQos2Publish;
        private boolean downgradeQos2Subscribe;
        private Duration maxKeepAlive = Duration.ZERO;
        private Duration maxSessionExpiry = Duration.ZERO;
        private long maxRetainedMessages = 1_000_000;
        private long maxQueuedMessages = DEFAULT_MAX_QUEUED_MESSAGES;
        private long maxQueuedBytes = DEFAULT_MAX_QUEUED_BYTES;
        private Duration maxQueuedAge = Duration.ZERO;
        private long maxSessions = DEFAULT_MAX_SESSIONS;
        private long maxSessionFilters = DEFAULT_MAX_SESSION_FILTERS;
        private long maxNewSessionsPerMinute = DEFAULT_MAX_NEW_SESSIONS_PER_MINUTE;

        private Builder() {}

        public Builder host(String host) {
            this.host = host;
            return this;
        }

        public Builder port(int port) {
            this.port = port;
            return this;
        }

        public Builder tls(@Nullable TlsOptions tls) {
            this.tls = tls;
            return this;
        }

        public Builder authorization(AuthorizationOptions authorization) {
            this.authorization = authorization;
            return this;
        }

        public Builder ackWait(Duration ackWait) {
            this.ackWait = ackWait;
            return this;
        }

        public Builder maxAckPending(int maxAckPending) {
            this.maxAckPending = maxAckPending;
            return this;
        }

        public Builder jsDomain(@Nullable String jsDomain) {
            this.jsDomain = jsDomain;
            return this;
        }

        public Builder jsApiTimeout(Duration jsApiTimeout) {
            this.jsApiTimeout = jsApiTimeout;
            return this;
        }

        public Builder streamReplicas(int streamReplicas) {
            this.streamReplicas = streamReplicas;
            return this;
        }

        public Builder consumerMemoryStorage(boolean consumerMemoryStorage) {
            this.consumerMemoryStorage = consumerMemoryStorage;
            return this;
        }

        public Builder consumerInactiveThreshold(Duration consumerInactiveThreshold) {
            this.consumerInactiveThreshold = consumerInactiveThreshold;
            return this;
        }

        public Builder rejectQos2Publish(boolean rejectQos2Publish) {
            this.rejectQos2Publish = rejectQos2Publish;
            return this;
        }

        public Builder downgradeQos2Subscribe(boolean downgradeQos2Subscribe) {
            this.downgradeQos2Subscribe = downgradeQos2Subscribe;
            return this;
        }

        public Builder maxKeepAlive(Duration maxKeepAlive) {
            this.maxKeepAlive = maxKeepAlive;
            return this;
        }

        public Builder maxSessionExpiry(Duration maxSessionExpiry) {
            this.maxSessionExpiry = maxSessionExpiry;
            return this;
        }

        public Builder maxRetainedMessages(long maxRetainedMessages) {
            this.maxRetainedMessages = maxRetainedMessages;
            return this;
        }

        public Builder maxQueuedMessages(long maxQueuedMessages) {
            this.maxQueuedMessages = maxQueuedMessages;
            return this;
        }

        public Builder maxQueuedBytes(long maxQueuedBytes) {
            this.maxQueuedBytes = maxQueuedBytes;
            return this;
        }

        public Builder maxQueuedAge(Duration maxQueuedAge) {
            this.maxQueuedAge = maxQueuedAge;
            return this;
        }

        public Builder maxSessions(long maxSessions) {
            this.maxSessions = maxSessions;
            return this;
        }

        public Builder maxSessionFilters(long maxSessionFilters) {
            this.maxSessionFilters = maxSessionFilters;
            return this;
        }

        public Builder maxNewSessionsPerMinute(long maxNewSessionsPerMinute) {
            this.maxNewSessionsPerMinute = maxNewSessionsPerMinute;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public MqttOptions build() {
            return new MqttOptions(
                    host,
                    port,
                    tls,
                    authorization,
                    ackWait,
                    maxAckPending,
                    jsDomain,
                    jsApiTimeout,
                    streamReplicas,
                    consumerMemoryStorage,
                    consumerInactiveThreshold,
                    rejectQos2Publish,
                    downgradeQos2Subscribe,
                    maxKeepAlive,
                    maxSessionExpiry,
                    maxRetainedMessages,
                    maxQueuedMessages,
                    maxQueuedBytes,
                    maxQueuedAge,
                    maxSessions,
                    maxSessionFilters,
                    maxNewSessionsPerMinute);
        }
    }
}
