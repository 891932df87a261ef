package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.text.NativeText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The JetStream settings of the server ({@code jetstream} in the configuration). {@link JetStreamKeys} has further options.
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
        EncryptionOptions encryption) {
    static final String DOMAIN_ADVICE = "use one word other than ACK, FC, SNAPSHOT and EVENT";

    /** Selects a share of the memory or disk that is determined at startup. */
    public static final long AUTOMATIC = -1;

    /** The subdirectory of the store directory that holds the data. */
    static final String FOLDER = "jetstream";

    /** Validates the ranges, and replaces zero or less with the default where nats-server does. */
    public JetStreamOptions {
        maxMemoryBytes = Math.max(AUTOMATIC, maxMemoryBytes);
        maxFileBytes = Math.max(AUTOMATIC, maxFileBytes);
        requestQueueLimit =
                requestQueueLimit > 0 ? requestQueueLimit : JetStreamKeys.REQUEST_QUEUE_LIMIT.defaultValue();
        infoQueueLimit = infoQueueLimit > 0 ? infoQueueLimit : requestQueueLimit;
        maxBufferedMessages =
                maxBufferedMessages > 0 ? maxBufferedMessages : JetStreamKeys.MAX_BUFFERED_MESSAGES.defaultValue();
        maxBufferedBytes = maxBufferedBytes > 0 ? maxBufferedBytes : JetStreamKeys.MAX_BUFFERED_BYTES.defaultValue();
        domain = JetStreamKeys.DOMAIN.checked(domain);
        if (syncInterval.isZero() || syncInterval.isNegative()) {
            throw new IllegalArgumentException("sync interval of " + GoFormat.duration(syncInterval)
                    + " is out of range: use a positive duration, or always");
        }
        if (lanes < 0) {
            throw new IllegalArgumentException(
                    "lanes " + lanes + " is out of range: use 1 or more, or 0 for a default based on the machine");
        }
        defaultDomains = Map.copyOf(defaultDomains);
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
        // $JS.<domain>.API would overlap the subjects of acks, flow control, snapshots and advisories.
        if (domain.matches("ACK|FC|SNAPSHOT|EVENT")) {
            return "invalid domain name: " + GoFormat.quote(domain) + " is reserved; " + DOMAIN_ADVICE;
        }
        return null;
    }

    /** Returns the default options: JetStream is off. */
    public static JetStreamOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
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
                : NativeText.path(configured);
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        // If both limits are equal, the info queue limit follows changes of the request queue limit.
        return new Builder(new OptionValues())
                .enabled(enabled)
                .storeDirectory(storeDirectory)
                .maxMemoryBytes(maxMemoryBytes)
                .maxFileBytes(maxFileBytes)
                .domain(domain)
                .syncAlways(syncAlways)
                .syncInterval(syncInterval)
                .strict(strict)
                .limits(limits)
                .requestQueueLimit(requestQueueLimit)
                .infoQueueLimit(infoQueueLimit == requestQueueLimit ? 0 : infoQueueLimit)
                .maxBufferedMessages(maxBufferedMessages)
                .maxBufferedBytes(maxBufferedBytes)
                .uniqueTag(uniqueTag)
                .lanes(lanes)
                .extensionHint(extensionHint)
                .defaultDomains(defaultDomains)
                .encryption(encryption);
    }

    /** Builds {@link JetStreamOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder enabled(boolean enabled) {
            return with(JetStreamKeys.ENABLED, enabled);
        }

        public Builder storeDirectory(@Nullable Path storeDirectory) {
            return with(JetStreamKeys.STORE_DIR, storeDirectory);
        }

        public Builder maxMemoryBytes(long maxMemoryBytes) {
            return with(JetStreamKeys.MAX_MEMORY, maxMemoryBytes);
        }

        public Builder maxFileBytes(long maxFileBytes) {
            return with(JetStreamKeys.MAX_FILE, maxFileBytes);
        }

        public Builder domain(@Nullable String domain) {
            return with(JetStreamKeys.DOMAIN, domain);
        }

        public Builder syncAlways(boolean syncAlways) {
            return with(JetStreamKeys.SYNC_ALWAYS, syncAlways);
        }

        public Builder syncInterval(Duration syncInterval) {
            return with(JetStreamKeys.SYNC_INTERVAL, syncInterval);
        }

        public Builder strict(boolean strict) {
            return with(JetStreamKeys.STRICT, strict);
        }

        public Builder limits(JetStreamLimitOptions limits) {
            return withAll(limits.toBuilder());
        }

        /** Customizes the limits. */
        public Builder limits(UnaryOperator<JetStreamLimitOptions.Builder> change) {
            return withAll(change.apply(new JetStreamLimitOptions.Builder(values)));
        }

        public Builder requestQueueLimit(int requestQueueLimit) {
            return with(JetStreamKeys.REQUEST_QUEUE_LIMIT, requestQueueLimit);
        }

        public Builder infoQueueLimit(int infoQueueLimit) {
            return with(JetStreamKeys.INFO_QUEUE_LIMIT, infoQueueLimit);
        }

        public Builder maxBufferedMessages(int maxBufferedMessages) {
            return with(JetStreamKeys.MAX_BUFFERED_MESSAGES, maxBufferedMessages);
        }

        public Builder maxBufferedBytes(long maxBufferedBytes) {
            return with(JetStreamKeys.MAX_BUFFERED_BYTES, maxBufferedBytes);
        }

        public Builder uniqueTag(@Nullable String uniqueTag) {
            return with(JetStreamKeys.UNIQUE_TAG, uniqueTag);
        }

        public Builder lanes(int lanes) {
            return with(JetStreamKeys.LANES, lanes);
        }

        public Builder extensionHint(ExtensionHint extensionHint) {
            return with(JetStreamKeys.EXTENSION_HINT, extensionHint);
        }

        public Builder defaultDomains(Map<String, String> defaultDomains) {
            return with(JetStreamKeys.DEFAULT_DOMAINS, defaultDomains);
        }

        public Builder encryption(EncryptionOptions encryption) {
            return with(JetStreamKeys.KEY, encryption.key())
                    .with(JetStreamKeys.PREVIOUS_KEY, encryption.previousKey())
                    .with(JetStreamKeys.CIPHER, encryption.cipher());
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public JetStreamOptions build() {
            return new JetStreamOptions(
                    get(JetStreamKeys.ENABLED),
                    get(JetStreamKeys.STORE_DIR),
                    get(JetStreamKeys.MAX_MEMORY),
                    get(JetStreamKeys.MAX_FILE),
                    get(JetStreamKeys.DOMAIN),
                    get(JetStreamKeys.SYNC_ALWAYS),
                    get(JetStreamKeys.SYNC_INTERVAL),
                    get(JetStreamKeys.STRICT),
                    new JetStreamLimitOptions.Builder(values).build(),
                    get(JetStreamKeys.REQUEST_QUEUE_LIMIT),
                    get(JetStreamKeys.INFO_QUEUE_LIMIT),
                    get(JetStreamKeys.MAX_BUFFERED_MESSAGES),
                    get(JetStreamKeys.MAX_BUFFERED_BYTES),
                    get(JetStreamKeys.UNIQUE_TAG),
                    get(JetStreamKeys.LANES),
                    get(JetStreamKeys.EXTENSION_HINT),
                    get(JetStreamKeys.DEFAULT_DOMAINS),
                    new EncryptionOptions(
                            get(JetStreamKeys.KEY), get(JetStreamKeys.PREVIOUS_KEY), get(JetStreamKeys.CIPHER)));
        }
    }
}
