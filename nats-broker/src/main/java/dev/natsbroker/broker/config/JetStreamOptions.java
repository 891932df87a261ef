package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The JetStream settings of the server ({@code jetstream} in the configuration).
 *
 * <p>Unlike nats-server, which syncs its files every two minutes, this server by default syncs a message to disk before acknowledging it
 * ({@link #syncAlways}).
 *
 * @param enabled whether JetStream is enabled
 * @param storeDirectory the configured store directory; null for the default, see {@link #dataDirectory}
 * @param maxMemoryBytes limit for memory streams; {@value #AUTOMATIC} to derive it from the Java heap size at startup; 0 for no memory storage
 * @param maxFileBytes limit for file streams; {@value #AUTOMATIC} for three quarters of the free disk space at startup; 0 for no file storage
 * @param domain name of the domain, a single subject token; null for none
 * @param syncAlways whether a message is synced to disk before it is acknowledged
 * @param syncInterval interval between syncs if {@code syncAlways} is off; messages acknowledged since the last sync may be lost if the
 *     machine (not just the server) fails. No effect with {@code syncAlways}
 * @param strict whether API requests with unknown fields are rejected
 * @param limits limits for streams and consumers
 * @param requestQueueLimit maximum number of queued API requests, beyond which the queued requests are dropped
 * @param infoQueueLimit the equivalent limit for read-only requests
 * @param maxBufferedMessages maximum number of messages buffered for one stream
 * @param maxBufferedBytes maximum bytes buffered for one stream
 * @param uniqueTag prefix of the server tag that the replicas of a stream must not share; null for none. No effect on a standalone server
 * @param lanes the number of threads that own streams; 0 for a default based on the machine. Has no nats.conf key
 * @param extensionHint whether a leaf node extends the JetStream cluster of its hub
 * @param defaultDomains maps the name of an account without JetStream to the domain that receives its API requests without a domain prefix.
 *     With an empty domain, the requests cross leaf node connections unchanged
 * @param encryption the encryption of the files at rest
 * @param electionTimeout about how long the replicas in a cluster wait for a silent leader before they elect another, from 1 to 30 seconds.
 *     Leases and the other timeouts between servers are proportional to it. No effect on a standalone server
 */
public record JetStreamOptions(
        boolean enabled,
        @Nullable Path storeDirectory,
        long maxMemoryBytes,
        long maxFileBytes,
        @Nullable String domain,
        boolean syncAlways,
        Duration syncInterval,
        boolean strict,
        JetStreamLimitOptions limits,
        int requestQueueLimit,
        int infoQueueLimit,
        int maxBufferedMessages,
        long maxBufferedBytes,
        @Nullable String uniqueTag,
        int lanes,
        ExtensionHint extensionHint,
        Map<String, String> defaultDomains,
        EncryptionOptions encryption,
        Duration electionTimeout) {

    /** Selects a share of the memory or disk that is determined at startup. */
    public static final long AUTOMATIC = -1;

    /** The subdirectory of the store directory that holds the data. */
    static final String FOLDER = "jetstream";

    private static final int QUEUE_LIMIT = 10_000;
    private static final int BUFFERED_MESSAGES = 100_000;
    private static final long BUFFERED_BYTES = 128L * 1024 * 1024;
    private static final Duration SYNC_INTERVAL = Duration.ofMinutes(2);

    /** The default, and also the minimum: a leader of release 0.3.0 assumes that its followers wait this long. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration ELECTION_TIMEOUT_MAX = Duration.ofSeconds(30);

    /** Validates the ranges, and replaces zero or less with the default where nats-server does. */
    public JetStreamOptions {
        maxMemoryBytes = Math.max(AUTOMATIC, maxMemoryBytes);
        maxFileBytes = Math.max(AUTOMATIC, maxFileBytes);
        requestQueueLimit = requestQueueLimit > 0 ? requestQueueLimit : QUEUE_LIMIT;
        infoQueueLimit = infoQueueLimit > 0 ? infoQueueLimit : requestQueueLimit;
        maxBufferedMessages = maxBufferedMessages > 0 ? maxBufferedMessages : BUFFERED_MESSAGES;
        maxBufferedBytes = maxBufferedBytes > 0 ? maxBufferedBytes : BUFFERED_BYTES;
        String problem = domain == null ? null : problemOfDomain(domain);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        if (syncInterval.isZero() || syncInterval.isNegative()) {
            throw new IllegalArgumentException("sync interval of " + GoFormat.duration(syncInterval)
                    + " is out of range: use a positive duration, or always");
        }
        if (lanes < 0) {
            throw new IllegalArgumentException(
                    "lanes " + lanes + " is out of range: use 1 or more, or 0 for a default based on the machine");
        }
        String timeoutProblem = problemOfElectionTimeout(electionTimeout);
        if (timeoutProblem != null) {
            throw new IllegalArgumentException(timeoutProblem);
        }
        defaultDomains = Map.copyOf(defaultDomains);
    }

    /** Creates options with the default election timeout. */
    public JetStreamOptions(
            boolean enabled,
            @Nullable Path storeDirectory,
            long maxMemoryBytes,
            long maxFileBytes,
            @Nullable String domain,
            boolean syncAlways,
            Duration syncInterval,
            boolean strict,
            JetStreamLimitOptions limits,
            int requestQueueLimit,
            int infoQueueLimit,
            int maxBufferedMessages,
            long maxBufferedBytes,
            @Nullable String uniqueTag,
            int lanes,
            ExtensionHint extensionHint,
            Map<String, String> defaultDomains,
            EncryptionOptions encryption) {
        this(
                enabled,
                storeDirectory,
                maxMemoryBytes,
                maxFileBytes,
                domain,
                syncAlways,
                syncInterval,
                strict,
                limits,
                requestQueueLimit,
                infoQueueLimit,
                maxBufferedMessages,
                maxBufferedBytes,
                uniqueTag,
                lanes,
                extensionHint,
                defaultDomains,
                encryption,
                ELECTION_TIMEOUT);
    }

    /** Creates options without encryption. */
    public JetStreamOptions(
            boolean enabled,
            @Nullable Path storeDirectory,
            long maxMemoryBytes,
            long maxFileBytes,
            @Nullable String domain,
            boolean syncAlways,
            Duration syncInterval,
            boolean strict,
            JetStreamLimitOptions limits,
            int requestQueueLimit,
            int infoQueueLimit,
            int maxBufferedMessages,
            long maxBufferedBytes,
            @Nullable String uniqueTag,
            int lanes,
            ExtensionHint extensionHint,
            Map<String, String> defaultDomains) {
        this(
                enabled,
                storeDirectory,
                maxMemoryBytes,
                maxFileBytes,
                domain,
                syncAlways,
                syncInterval,
                strict,
                limits,
                requestQueueLimit,
                infoQueueLimit,
                maxBufferedMessages,
                maxBufferedBytes,
                uniqueTag,
                lanes,
                extensionHint,
                defaultDomains,
                EncryptionOptions.NONE);
    }

    /** Creates options without an extension hint and default domains. */
    public JetStreamOptions(
            boolean enabled,
            @Nullable Path storeDirectory,
            long maxMemoryBytes,
            long maxFileBytes,
            @Nullable String domain,
            boolean syncAlways,
            Duration syncInterval,
            boolean strict,
            JetStreamLimitOptions limits,
            int requestQueueLimit,
            int infoQueueLimit,
            int maxBufferedMessages,
            long maxBufferedBytes,
            @Nullable String uniqueTag,
            int lanes) {
        this(
                enabled,
                storeDirectory,
                maxMemoryBytes,
                maxFileBytes,
                domain,
                syncAlways,
                syncInterval,
                strict,
                limits,
                requestQueueLimit,
                infoQueueLimit,
                maxBufferedMessages,
                maxBufferedBytes,
                uniqueTag,
                lanes,
                ExtensionHint.NONE,
                Map.of());
    }

    /**
     * Returns nats-server's error message if a string is not a valid domain name; null if it is valid.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static @Nullable String problemOfDomain(String domain) {
        if (domain.isEmpty()) {
            return "invalid domain name: it is empty, use one word or leave it out";
        }
        if (domain.indexOf('.') >= 0 || domain.indexOf('*') >= 0 || domain.indexOf('>') >= 0) {
            return "invalid domain name: may not contain ., * or >";
        }
        if (domain.chars().anyMatch(c -> c <= ' ' || c == 0x7f)) {
            return "invalid domain name: derived " + GoFormat.quote("$JS." + domain + ".API.>")
                    + " is not a valid subject";
        }
        return null;
    }

    /**
     * Returns the error message if an election timeout is out of range; null if it is valid.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static @Nullable String problemOfElectionTimeout(Duration timeout) {
        return timeout.compareTo(ELECTION_TIMEOUT) < 0 || timeout.compareTo(ELECTION_TIMEOUT_MAX) > 0
                ? "election timeout of " + GoFormat.duration(timeout)
                        + " is out of range: use 1s to 30s, and at least three times the round trip between the servers"
                : null;
    }

    /** Returns the default options: JetStream is off. */
    public static JetStreamOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** The data directory: {@code jetstream} in the store directory, or {@code nats/jetstream} in the system's temporary directory. */
    public Path dataDirectory() {
        return storeDirectory == null
                ? temporaryFolder().resolve("nats").resolve(FOLDER)
                : storeDirectory.resolve(FOLDER);
    }

    /** The temporary directory that nats-server uses: the one set in the environment, or else the system default. */
    private static Path temporaryFolder() {
        String configured = System.getenv("TMPDIR");
        return configured == null || configured.isEmpty()
                ? Path.of(System.getProperty("java.io.tmpdir"))
                : Path.of(configured);
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.enabled = enabled;
        builder.storeDirectory = storeDirectory;
        builder.maxMemoryBytes = maxMemoryBytes;
        builder.maxFileBytes = maxFileBytes;
        builder.domain = domain;
        builder.syncAlways = syncAlways;
        builder.syncInterval = syncInterval;
        builder.strict = strict;
        builder.limits = limits;
        builder.requestQueueLimit = requestQueueLimit;
        // If both limits are equal, the info queue limit follows changes of the request queue limit.
        builder.infoQueueLimit = infoQueueLimit == requestQueueLimit ? 0 : infoQueueLimit;
        builder.maxBufferedMessages = maxBufferedMessages;
        builder.maxBufferedBytes = maxBufferedBytes;
        builder.uniqueTag = uniqueTag;
        builder.lanes = lanes;
        builder.extensionHint = extensionHint;
        builder.defaultDomains = defaultDomains;
        builder.encryption = encryption;
        builder.electionTimeout = electionTimeout;
        return builder;
    }

    /** Builds {@link JetStreamOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private boolean enabled;
        private @Nullable Path storeDirectory;
        private long maxMemoryBytes = AUTOMATIC;
        private long maxFileBytes = AUTOMATIC;
        private @Nullable String domain;
        private boolean syncAlways = true;
        private Duration syncInterval = SYNC_INTERVAL;
        private boolean strict = true;
        private JetStreamLimitOptions limits = JetStreamLimitOptions.defaults();
        private int requestQueueLimit;
        private int infoQueueLimit;
        private int maxBufferedMessages;
        private long maxBufferedBytes;
        private @Nullable String uniqueTag;
        private int lanes;
        private ExtensionHint extensionHint = ExtensionHint.NONE;
        private Map<String, String> defaultDomains = Map.of();
        private EncryptionOptions encryption = EncryptionOptions.NONE;
        private Duration electionTimeout = ELECTION_TIMEOUT;

        private Builder() {}

        public Builder enabled(boolean enabled) {
            this.enabled = enabled;
            return this;
        }

        public Builder storeDirectory(@Nullable Path storeDirectory) {
            this.storeDirectory = storeDirectory;
            return this;
        }

        public Builder maxMemoryBytes(long maxMemoryBytes) {
            this.maxMemoryBytes = maxMemoryBytes;
            return this;
        }

        public Builder maxFileBytes(long maxFileBytes) {
            this.maxFileBytes = maxFileBytes;
            return this;
        }

        public Builder domain(@Nullable String domain) {
            this.domain = domain;
            return this;
        }

        public Builder syncAlways(boolean syncAlways) {
            this.syncAlways = syncAlways;
            return this;
        }

        public Builder syncInterval(Duration syncInterval) {
            this.syncInterval = syncInterval;
            return this;
        }

        public Builder strict(boolean strict) {
            this.strict = strict;
            return this;
        }

        public Builder limits(JetStreamLimitOptions limits) {
            this.limits = limits;
            return this;
        }

        /** Customizes the limits. */
        public Builder limits(UnaryOperator<JetStreamLimitOptions.Builder> change) {
            return limits(change.apply(limits.toBuilder()).build());
        }

        public Builder requestQueueLimit(int requestQueueLimit) {
            this.requestQueueLimit = requestQueueLimit;
            return this;
        }

        public Builder infoQueueLimit(int infoQueueLimit) {
            this.infoQueueLimit = infoQueueLimit;
            return this;
        }

        public Builder maxBufferedMessages(int maxBufferedMessages) {
            this.maxBufferedMessages = maxBufferedMessages;
            return this;
        }

        public Builder maxBufferedBytes(long maxBufferedBytes) {
            this.maxBufferedBytes = maxBufferedBytes;
            return this;
        }

        public Builder uniqueTag(@Nullable String uniqueTag) {
            this.uniqueTag = uniqueTag;
            return this;
        }

        public Builder lanes(int lanes) {
            this.lanes = lanes;
            return this;
        }

        public Builder extensionHint(ExtensionHint extensionHint) {
            this.extensionHint = extensionHint;
            return this;
        }

        public Builder defaultDomains(Map<String, String> defaultDomains) {
            this.defaultDomains = defaultDomains;
            return this;
        }

        public Builder encryption(EncryptionOptions encryption) {
            this.encryption = encryption;
            return this;
        }

        public Builder electionTimeout(Duration electionTimeout) {
            this.electionTimeout = electionTimeout;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public JetStreamOptions build() {
            return new JetStreamOptions(
                    enabled,
                    storeDirectory,
                    maxMemoryBytes,
                    maxFileBytes,
                    domain,
                    syncAlways,
                    syncInterval,
                    strict,
                    limits,
                    requestQueueLimit,
                    infoQueueLimit,
                    maxBufferedMessages,
                    maxBufferedBytes,
                    uniqueTag,
                    lanes,
                    extensionHint,
                    defaultDomains,
                    encryption,
                    electionTimeout);
        }
    }
}
