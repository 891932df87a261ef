package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.config.ExtensionHint;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.config.StoreCipher;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.JetStreamSizes;
import dev.natsbroker.broker.config.value.Keys;
import dev.natsbroker.broker.config.value.Problems;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Reads the server's {@code jetstream} block and the related top-level keys. */
final class JetStreamReader {
    private static final String NO_TPM = "a key in a TPM cannot be read; set key instead";
    private static final int LEAST_CONCURRENT_IO = 4;
    private static final int MOST_CONCURRENT_IO = 8_192;

    private final BrokerOptionsBuilder options;
    private final Problems problems;
    private final Keys fields = new Keys();
    private final JetStreamLimitsReader limits;
    private boolean storeDirectorySet;
    private boolean on;
    private EncryptionOptions encryption = EncryptionOptions.NONE;

    private JetStreamReader(BrokerOptionsBuilder options, Problems problems) {
        this.options = options;
        this.problems = problems;
        this.limits = new JetStreamLimitsReader(problems);
        addMain();
        addSizes();
        addQueues();
        addEncryption();
        addClusterOnly();
        addNeedless();
    }

    /** Adds the top-level keys. */
    static void addTo(Keys keys, BrokerOptionsBuilder options, Problems problems) {
        JetStreamReader reader = new JetStreamReader(options, problems);
        keys.add((key, value) -> reader.read(value), "jetstream")
                .add((key, value) -> reader.storeDirectory(value), "store_dir", "storedir")
                .add((key, value) -> reader.defaultDomains(value), "default_js_domain");
    }

    private void read(ConfigValue value) {
        Map<String, ConfigValue> block = value.mapOrNull();
        if (block == null) {
            Boolean enabled = JetStreamSwitch.read(value);
            if (enabled == null) {
                throw JetStreamSwitch.wrongType(value);
            }
            options.jetStream(js -> js.enabled(enabled));
            return;
        }
        on = true;
        block.forEach((key, field) -> problems.guard(() -> field(key, field)));
        options.jetStream(js -> js.enabled(on).encryption(encryption));
    }

    private void field(String key, ConfigValue value) {
        Keys.Reader reader = fields.find(key);
        if (reader == null) {
            problems.unknownField(key, value);
        } else {
            reader.read(key, value);
        }
    }

    private void addMain() {
        fields.bool(enabled -> on = enabled, "enabled")
                .add((key, value) -> storeDirectory(value), "store_dir", "store", "storedir")
                .add((key, value) -> domain(value), "domain")
                .add((key, value) -> strict(value), "strict")
                .add(this::sync, "sync_interval", "sync")
                .add((key, value) -> limits(value), "limits");
    }

    /** The directory may be set once, at the top level or in the block. */
    private void storeDirectory(ConfigValue value) {
        String text = value.string();
        if (storeDirectorySet) {
            throw value.error("Duplicate 'store_dir' configuration");
        }
        if (!text.isEmpty()) {
            storeDirectorySet = true;
            Path folder = ConfigScalars.path(value, text);
            options.jetStream(js -> js.storeDirectory(folder));
        }
    }

    private void domain(ConfigValue value) {
        String domain = value.string();
        String problem = domain.isEmpty() ? null : JetStreamOptions.problemOfDomain(domain);
        if (problem != null) {
            throw value.error(problem);
        }
        options.jetStream(js -> js.domain(domain.isEmpty() ? null : domain));
    }

    private void strict(ConfigValue value) {
        Boolean strict = value.booleanOrNull();
        if (strict == null) {
            throw value.error("Expected 'true' or 'false' for bool value, got '" + GoFormat.text(value) + "'");
        }
        options.jetStream(js -> js.strict(strict));
    }

    /** Reads {@code always}, or an interval, which disables syncing before each acknowledgement. */
    private void sync(String key, ConfigValue value) {
        if ("always".equalsIgnoreCase(value.stringOrNull())) {
            options.jetStream(js -> js.syncAlways(true));
            return;
        }
        Duration interval = ConfigScalars.duration(key, value, problems);
        if (interval.isZero()) {
            options.jetStream(js -> js.syncAlways(true));
        } else {
            options.jetStream(js -> js.syncAlways(false).syncInterval(interval));
        }
    }

    private void limits(ConfigValue value) {
        limits.read(value, change -> options.jetStream(js -> js.limits(change)));
    }

    private void addSizes() {
        fields.add(
                        (key, value) -> {
                            long max = JetStreamSizes.storage("max_mem_store", value);
                            options.jetStream(js -> js.maxMemoryBytes(max));
                        },
                        "max_memory_store",
                        "max_mem_store",
                        "max_mem")
                .add(
                        (key, value) -> {
                            long max = JetStreamSizes.storage("max_file_store", value);
                            options.jetStream(js -> js.maxFileBytes(max));
                        },
                        "max_file_store",
                        "max_file")
                .add(
                        (key, value) -> {
                            long max = JetStreamSizes.storage(key, value);
                            options.jetStream(js -> js.maxBufferedBytes(max));
                        },
                        "max_buffered_size");
    }

    private void addQueues() {
        fields.add(
                        (key, value) -> {
                            int max = JetStreamSizes.count(key, value);
                            options.jetStream(js -> js.maxBufferedMessages(max));
                        },
                        "max_buffered_msgs")
                .add(
                        (key, value) -> {
                            int max = JetStreamSizes.count(key, value);
                            options.jetStream(js -> js.requestQueueLimit(max));
                        },
                        "request_queue_limit")
                .add(
                        (key, value) -> {
                            int max = JetStreamSizes.count(key, value);
                            options.jetStream(js -> js.infoQueueLimit(max));
                        },
                        "info_queue_limit");
    }

    private void addEncryption() {
        fields.text(this::key, "key", "ek", "encryption_key")
                .text(this::previousKey, "prev_key", "prev_ek", "prev_encryption_key")
                .add((key, value) -> cipher(value), "cipher")
                .add(JetStreamReader::requireNoTpm, "tpm");
    }

    private void key(String key) {
        encryption = new EncryptionOptions(key, encryption.previousKey(), encryption.cipher());
    }

    private void previousKey(String key) {
        encryption = new EncryptionOptions(encryption.key(), key, encryption.cipher());
    }

    private void cipher(ConfigValue value) {
        StoreCipher cipher = switch (value.string().toLowerCase(Locale.ROOT)) {
            case "" -> null; // earlier releases accept it
            case "chacha", "chachapoly" -> StoreCipher.CHACHA;
            case "aes" -> StoreCipher.AES;
            default -> throw value.error("Unknown cipher type: " + GoFormat.quote(value.string()));
        };
        encryption = new EncryptionOptions(encryption.key(), encryption.previousKey(), cipher);
    }

    /** Ignoring it would expose the data in plain text. */
    private static void requireNoTpm(String key, ConfigValue value) {
        if (value.mapOrNull() == null) {
            throw value.error("Expected a map to define JetStreamLimits, got " + value.typeName());
        }
        UnsupportedParts.requireOff(key, value, NO_TPM);
    }

    /** Keys that only matter in a cluster. */
    private void addClusterOnly() {
        fields.text(tag -> options.jetStream(js -> js.uniqueTag(tag.isEmpty() ? null : tag)), "unique_tag")
                .add((key, value) -> extensionHint(value), "extension_hint")
                .add(this::electionTimeout, "election_timeout");
    }

    private void electionTimeout(String key, ConfigValue value) {
        Duration timeout = ConfigScalars.duration(key, value, problems);
        String problem = JetStreamOptions.problemOfElectionTimeout(timeout);
        if (problem != null) {
            throw value.error(problem);
        }
        options.jetStream(js -> js.electionTimeout(timeout));
    }

    /** Keys that tune nats-server's own replication and file storage: validated and logged. */
    private void addNeedless() {
        String compaction = "the log of the meta group is compacted automatically";
        needless(
                "max_outstanding_catchup",
                JetStreamSizes::storage,
                "a replica that catches up requests one chunk at a time");
        needless("meta_compact", JetStreamSizes::absolute, compaction);
        needless("meta_compact_size", JetStreamSizes::absoluteStorage, compaction);
        needless("meta_compact_sync", (key, value) -> value.bool(), compaction);
        needless(
                "max_concurrent_io",
                (key, value) -> JetStreamSizes.between(key, value, LEAST_CONCURRENT_IO, MOST_CONCURRENT_IO),
                "a fixed number of threads reads and writes the store");
    }

    private void needless(String name, Keys.Reader check, String reason) {
        fields.add(
                (key, value) -> {
                    check.read(key, value);
                    problems.withoutEffect(key, value, reason);
                },
                name);
    }

    private void extensionHint(ConfigValue value) {
        ExtensionHint hint = switch (value.string().toLowerCase(Locale.ROOT)) {
            case "" -> ExtensionHint.NONE;
            case "will_extend" -> ExtensionHint.WILL_EXTEND;
            case "no_extend" -> ExtensionHint.NO_EXTEND;
            default ->
                throw value.error("extension_hint " + GoFormat.quote(value.string())
                        + " is not known: use will_extend or no_extend, or leave it out");
        };
        options.jetStream(js -> js.extensionHint(hint));
    }

    private void defaultDomains(ConfigValue value) {
        Map<String, ConfigValue> given = value.mapOrNull();
        if (given == null) {
            throw value.error("error default_js_domain config: it cannot be " + value.typeName());
        }
        Map<String, String> domains = new HashMap<>();
        given.forEach((account, domain) -> domains.put(account, domain.string()));
        options.jetStream(js -> js.defaultDomains(domains));
    }
}
