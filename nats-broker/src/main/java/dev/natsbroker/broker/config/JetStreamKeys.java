package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.option.PropertyForm;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.JetStreamSizes;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The options of the server's {@code jetstream} block, and the related top-level keys. */
public final class JetStreamKeys {

    static final OptionBlock TOP = new OptionBlock();

    private static final OptionBlock BLOCK = TOP.block("jetstream").readBy(JetStreamKeys::read);
    private static final OptionType<Integer> COUNT =
            OptionType.INTEGER.inFile(entry -> JetStreamSizes.count(entry.key(), entry.value()));
    private static final OptionType<Duration> QUOTED_DURATION =
            OptionType.DURATION.inFile(entry -> ConfigScalars.parseDuration(entry.value(), entry.string(), ""));
    private static final String LIMITS_RELOADED = "JetStream limits";

    public static final Option<Boolean> ENABLED = BLOCK.flag("enabled", "enable")
            .fixed("JetStream")
            .doc("whether JetStream is enabled", "`true` if anything is set in `jetstream`");
    public static final Option<ExtensionHint> EXTENSION_HINT = BLOCK.option(
                    OptionType.of(ExtensionHint.class, PropertyForm.PLAIN, JetStreamKeys::extensionHint),
                    ExtensionHint.NONE,
                    "extension_hint")
            .fixed("JetStreamExtHint")
            .doc(
                    "`will_extend` or `no_extend`: whether a leaf node [joins its hub's JetStream cluster](../leaf-nodes.md#extending-jetstream-to-leaf-nodes)",
                    "");
    public static final Option<Map<String, String>> DEFAULT_DOMAINS = TOP.option(
                    OptionType.of(Map.class, PropertyForm.PLAIN, JetStreamKeys::defaultDomains),
                    Map.<String, String>of(),
                    "default_js_domain")
            .fixed("JsAccDefaultDomain")
            .doc("map from account to its [default domain](../leaf-nodes.md#jetstream-domains)");
    public static final Option<@Nullable Path> STORE_DIR = BLOCK.optional(
                    OptionType.PATH, "store_dir", "store", "storedir")
            .readBy(JetStreamKeys::storeDirectory)
            .doc(
                    "parent of the data directory `jetstream`; may be set only once",
                    "`nats` in the temporary directory, or `nats-2` for a second server");

    static {
        TOP.shorthand(JetStreamKeys::storeDirectory, "store_dir", "storedir")
                .withoutProperty()
                .doc("the same at the top level");
    }

    public static final Option<Long> MAX_MEMORY = BLOCK.option(
                    space("max_mem_store"), JetStreamOptions.AUTOMATIC, "max_memory_store", "max_mem_store", "max_mem")
            .reloadsSilently()
            .reloadText("grow")
            .doc(
                    "maximum bytes of memory streams; 0 for none",
                    "what the Java heap can hold, see [memory](../operations.md#memory)");
    public static final Option<Long> MAX_FILE = BLOCK.option(
                    space("max_file_store"), JetStreamOptions.AUTOMATIC, "max_file_store", "max_file")
            .reloadsSilently()
            .reloadText("grow")
            .doc("maximum bytes of file streams; 0 for none", "75 % of the space available to the store");
    public static final Option<@Nullable String> DOMAIN = BLOCK.text("domain")
            .range((name, domain) -> domain == null ? null : JetStreamOptions.problemOfDomain(domain))
            .fixed("JetStreamDomain")
            .doc(
                    "domain name, one token other than `ACK`, `FC`, `SNAPSHOT` and `EVENT`; also serves the API on `$JS.<domain>.API`");
    public static final Option<Duration> SYNC_INTERVAL = BLOCK.option(
                    OptionType.custom(String.class, OptionType.DURATION.parser()),
                    Duration.ofMinutes(2),
                    "sync_interval",
                    "sync")
            .readBy(JetStreamKeys::sync)
            .fixed("SyncInterval")
            .doc(
                    "interval between syncs to disk, or `always` to sync each message before it is acknowledged",
                    "`always`");
    public static final Option<Boolean> SYNC_ALWAYS =
            BLOCK.derived(true, "sync_always").fixed("SyncAlways");
    public static final Option<Boolean> STRICT = BLOCK.option(
                    OptionType.BOOLEAN.inFile(JetStreamKeys::strict), true, "strict")
            .fixed("NoJetStreamStrict", values -> !values.get(JetStreamKeys.STRICT))
            .doc("whether to reject API requests with unknown fields");
    public static final Option<@Nullable String> UNIQUE_TAG = BLOCK.text("unique_tag")
            .fixed("JetStreamUniqueTag")
            .doc("prefix of a server tag that must differ between replicas; no effect on a single server");
    public static final Option<Integer> REQUEST_QUEUE_LIMIT = BLOCK.option(COUNT, 10_000, "request_queue_limit")
            .fixed("JetStreamRequestQueueLimit")
            .doc("maximum queued API requests; further ones are dropped");
    public static final Option<Integer> INFO_QUEUE_LIMIT = BLOCK.option(COUNT, 0, "info_queue_limit")
            .fixed("JetStreamInfoQueueLimit", JetStreamKeys::infoQueueLimit)
            .doc("maximum queued info requests", "`request_queue_limit`");
    public static final Option<Integer> MAX_BUFFERED_MESSAGES = BLOCK.option(COUNT, 100_000, "max_buffered_msgs")
            .fixed("StreamMaxBufferedMsgs")
            .doc("maximum messages queued for a stream; further publishes are rejected");
    public static final Option<Long> MAX_BUFFERED_BYTES = BLOCK.option(
                    OptionType.STORAGE, 128L << 20, "max_buffered_size")
            .fixed("StreamMaxBufferedSize")
            .doc("maximum bytes queued for a stream");

    public static final Option<Duration> ELECTION_TIMEOUT = BLOCK.duration(Duration.ofSeconds(1), "election_timeout")
            .range(JetStreamKeys::problemOfElectionTimeout)
            .fixed("JetStreamElectionTimeout")
            .doc(
                    "how long replicas [wait for a silent leader](../replication.md#election-timeout), 1 to 30 s; no effect on a single server");

    public static final Option<Boolean> RETURN_LEADERS = BLOCK.option(OptionType.BOOLEAN, true, "return_leaders")
            .reloads()
            .doc(
                    "whether [leaders return](../replication.md#leaders-return) to a server after its restart; no effect on a single server");

    public static final Option<Boolean> COMPRESS_SEGMENTS = BLOCK.option(OptionType.BOOLEAN, false, "compress_segments")
            .fixed("JetStreamCompressSegments")
            .doc(
                    "whether streams with `compression: s2` [compress whole segments](../internals/store-format.md#compressed-segments) instead of each message; [prevents a rollback](../upgrading.md#rolling-back) to 0.10.0");

    public static final Option<Integer> LANES = BLOCK.number(0, "lanes")
            .withoutKey()
            .fixed("JetStreamLanes")
            .doc(
                    "number of dedicated threads for streams; useful for read-heavy stores on slow disks",
                    "none, or in a JetStream cluster one for each event loop, and fewer on a small heap");
    public static final Option<@Nullable String> KEY = BLOCK.optional(OptionType.STRING, "key", "ek", "encryption_key")
            .fixedSecret("JetStreamKey")
            .doc("secret for [encryption at rest](../encryption.md)");
    public static final Option<@Nullable String> PREVIOUS_KEY = BLOCK.optional(
                    OptionType.STRING, "prev_key", "prev_ek", "prev_encryption_key")
            .fixedSecret("JetStreamOldKey")
            .doc("secret that `key` replaces; needed for one start");
    public static final Option<@Nullable StoreCipher> CIPHER = BLOCK.optional(
                    OptionType.custom(String.class, JetStreamKeys::cipher), "cipher")
            .fixed("JetStreamCipher", JetStreamKeys::shownCipher)
            .doc("cipher of an encrypted store: `aes` or `chacha`", "the store's, or `aes`");

    private static final OptionBlock LIMITS =
            BLOCK.block("limits").expecting("Expected a map to define JetStreamLimits, got {type}");

    public static final Option<Integer> MAX_ACK_PENDING = LIMITS.number(0, "max_ack_pending")
            .reloads(LIMITS_RELOADED)
            .doc("upper limit for a consumer's `max_ack_pending`", "no limit");
    public static final Option<Integer> MAX_REQUEST_BATCH = LIMITS.number(0, "max_request_batch")
            .reloads(LIMITS_RELOADED)
            .doc("maximum batch size of a pull request", "no limit");
    public static final Option<Duration> DUPLICATE_WINDOW = LIMITS.option(
                    QUOTED_DURATION, Duration.ZERO, "duplicate_window")
            .reloads(LIMITS_RELOADED)
            .doc("maximum duplicate window of a stream", "no limit");
    public static final Option<Integer> DEFAULT_MAX_CONSUMERS = LIMITS.number(1_000, "default_max_consumers")
            .reloads(LIMITS_RELOADED)
            .doc(
                    "maximum consumers per stream if neither the stream nor its account sets a limit; not for `$MQTT_msgs`");
    public static final Option<Integer> MAX_HA_ASSETS = LIMITS.number(0, "max_ha_assets")
            .reloads(LIMITS_RELOADED)
            .doc("maximum replicated streams and consumers on the server", "no limit");

    private static final OptionBlock BATCH = LIMITS.block("batch")
            .expecting("Expected a map to define batch limits, got {type}")
            .replacing();

    public static final Option<Integer> BATCHES_PER_STREAM = BATCH.number(50, "max_inflight_per_stream")
            .reloads(LIMITS_RELOADED)
            .doc("maximum open atomic batches per stream");
    public static final Option<Integer> BATCHES_TOTAL = BATCH.number(1_000, "max_inflight_total")
            .reloads(LIMITS_RELOADED)
            .doc("maximum open atomic batches per server");
    public static final Option<Integer> BATCH_MESSAGES =
            BATCH.number(1_000, "max_msgs").reloads(LIMITS_RELOADED).doc("maximum messages per batch");
    public static final Option<Duration> BATCH_TIMEOUT = BATCH.option(
                    QUOTED_DURATION, Duration.ofSeconds(10), "timeout")
            .reloads(LIMITS_RELOADED)
            .doc("idle time after which a batch is abandoned");

    static {
        String compaction = "the log of the meta group is compacted automatically";
        BLOCK.ignored(
                OptionType.STORAGE,
                "a replica that catches up requests one chunk at a time",
                "max_outstanding_catchup");
        BLOCK.ignored(
                OptionType.LONG.inFile(entry -> JetStreamSizes.absolute(entry.key(), entry.value())),
                compaction,
                "meta_compact");
        BLOCK.ignored(
                OptionType.LONG.inFile(entry -> JetStreamSizes.absoluteStorage(entry.key(), entry.value())),
                compaction,
                "meta_compact_size");
        BLOCK.ignored(OptionType.BOOLEAN, compaction, "meta_compact_sync");
        BLOCK.ignored(
                OptionType.LONG.inFile(entry -> JetStreamSizes.between(entry.key(), entry.value(), 4, 8_192)),
                "a fixed number of threads reads and writes the store",
                "max_concurrent_io");
        BLOCK.shorthand(JetStreamKeys::requireNoTpm, "tpm").withoutProperty();
    }

    private JetStreamKeys() {}

    private static void read(ConfigEntry entry) {
        boolean isBlock = entry.value().mapOrNull() != null;
        entry.values().set(ENABLED, isBlock || JetStreamSizes.isEnabled(entry.value()));
        if (isBlock) {
            entry.values().set(KEY, null).set(PREVIOUS_KEY, null).set(CIPHER, null);
            BLOCK.readInto(entry);
        }
    }

    private static OptionType<Long> space(String name) {
        return OptionType.SIZE.inFile(entry -> JetStreamSizes.storage(name, entry.value()));
    }

    /** The directory may be set once, at the top level or in the block. */
    private static void storeDirectory(ConfigEntry entry) {
        boolean isGiven = entry.text() != null;
        if (entry.values().has(STORE_DIR)) {
            throw entry.error("Duplicate 'store_dir' configuration");
        }
        if (isGiven) {
            entry.values().set(STORE_DIR, entry.path());
        }
    }

    /** Reads {@code always}, or an interval, which disables syncing before each acknowledgement. */
    private static void sync(ConfigEntry entry) {
        Duration interval = "always".equalsIgnoreCase(entry.value().stringOrNull())
                ? Duration.ZERO
                : ConfigScalars.duration(entry.key(), entry.value(), entry.problems());
        entry.values().set(SYNC_ALWAYS, interval.isZero());
        if (!interval.isZero()) {
            entry.values().set(SYNC_INTERVAL, interval);
        }
    }

    private static boolean strict(ConfigEntry entry) {
        return entry.expect(entry.value().booleanOrNull(), "Expected 'true' or 'false' for bool value, got '{value}'");
    }

    private static int infoQueueLimit(OptionValues values) {
        return ConfigScalars.orDefault(values.get(INFO_QUEUE_LIMIT), values.get(REQUEST_QUEUE_LIMIT));
    }

    private static @Nullable String problemOfElectionTimeout(String name, Duration timeout) {
        return timeout.compareTo(ELECTION_TIMEOUT.defaultValue()) < 0 || timeout.compareTo(Duration.ofSeconds(30)) > 0
                ? "election timeout of " + GoFormat.duration(timeout)
                        + " is out of range: use 1s to 30s, and at least three times the round trip between the servers"
                : null;
    }

    private static StoreCipher cipher(ConfigEntry entry) {
        return switch (entry.string().toLowerCase(Locale.ROOT)) {
            case "chacha", "chachapoly" -> StoreCipher.CHACHA;
            case "aes" -> StoreCipher.AES;
            default -> throw entry.error("Unknown cipher type: " + GoFormat.quote(entry.string()));
        };
    }

    private static String shownCipher(OptionValues values) {
        StoreCipher cipher = values.get(CIPHER);
        return cipher == null ? "" : cipher.text();
    }

    /** Ignoring it would expose the data in plain text. */
    private static void requireNoTpm(ConfigEntry entry) {
        entry.map("Expected a map to define JetStreamLimits, got {type}");
        UnsupportedParts.requireOff(entry.key(), entry.value(), "a key in a TPM cannot be read; set key instead");
    }

    private static ExtensionHint extensionHint(ConfigEntry entry) {
        return switch (entry.string().toLowerCase(Locale.ROOT)) {
            case "" -> ExtensionHint.NONE;
            case "will_extend" -> ExtensionHint.WILL_EXTEND;
            case "no_extend" -> ExtensionHint.NO_EXTEND;
            default ->
                throw entry.error("extension_hint " + GoFormat.quote(entry.string())
                        + " is not known: use will_extend or no_extend, or leave it out");
        };
    }

    private static Map<String, String> defaultDomains(ConfigEntry entry) {
        Map<String, String> domains = new HashMap<>();
        entry.map("error default_js_domain config: it cannot be {type}")
                .forEach((account, domain) -> domains.put(account, domain.string()));
        return domains;
    }
}
