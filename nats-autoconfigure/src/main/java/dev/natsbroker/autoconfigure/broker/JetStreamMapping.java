package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.JetStreamBatchOptions;
import dev.natsbroker.broker.config.JetStreamLimitOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.config.StoreCipher;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.util.unit.DataSize;

/** Maps the JetStream properties to options. */
final class JetStreamMapping {
    private static final String ALWAYS = "always";
    private static final ConfigurationPropertyName BLOCK =
            ConfigurationPropertyName.of(NatsBrokerProperties.PREFIX + ".jetstream");

    private JetStreamMapping() {}

    static JetStreamOptions.Builder server(JetStreamOptions.Builder options, NatsBrokerProperties.JetStream jetStream) {
        sync(options, jetStream.syncInterval());
        return options.enabled(jetStream.enabled())
                .storeDirectory(jetStream.storeDir())
                .maxMemoryBytes(bytes("max-memory-store", jetStream.maxMemoryStore()))
                .maxFileBytes(bytes("max-file-store", jetStream.maxFileStore()))
                .domain(NatsBrokerOptionsMapper.textOrNull(jetStream.domain()))
                .strict(jetStream.strict())
                .limits(limits(jetStream.limits()))
                .requestQueueLimit(jetStream.requestQueueLimit())
                .infoQueueLimit(jetStream.infoQueueLimit())
                .maxBufferedMessages(jetStream.maxBufferedMsgs())
                .maxBufferedBytes(jetStream.maxBufferedSize().toBytes())
                .uniqueTag(NatsBrokerOptionsMapper.textOrNull(jetStream.uniqueTag()))
                .lanes(jetStream.lanes());
    }

    static EncryptionOptions encryption(AdditionalProperties.JetStream jetStream) {
        return new EncryptionOptions(jetStream.key(), jetStream.prevKey(), cipher(jetStream.cipher()));
    }

    private static @Nullable StoreCipher cipher(@Nullable String name) {
        return switch (name == null ? "" : name.strip().toLowerCase(Locale.ROOT)) {
            case "" -> null;
            case "aes" -> StoreCipher.AES;
            case "chacha", "chachapoly" -> StoreCipher.CHACHA;
            default ->
                throw new IllegalArgumentException(BLOCK + ".cipher '" + name + "' is invalid: use aes or chacha");
        };
    }

    /** As in nats.conf, the presence of the block enables JetStream unless the block disables it. */
    static void enableIfConfigured(BrokerOptionsBuilder options, Iterable<ConfigurationPropertySource> sources) {
        boolean isConfigured = false;
        for (ConfigurationPropertySource source : sources) {
            if (source.getConfigurationProperty(BLOCK.append("enabled")) != null) {
                return;
            }
            isConfigured |= source.containsDescendantOf(BLOCK) == ConfigurationPropertyState.PRESENT;
        }
        if (isConfigured) {
            options.jetStream(jetStream -> jetStream.enabled(true));
        }
    }

    /** As in nats.conf: {@code always} or an interval, where zero means the default. */
    private static void sync(JetStreamOptions.Builder options, String text) {
        if (text.isBlank() || text.strip().equalsIgnoreCase(ALWAYS)) {
            options.syncAlways(true);
            return;
        }
        Duration interval;
        try {
            interval = Quantities.duration(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    NatsBrokerProperties.PREFIX + ".jetstream.sync-interval '" + text
                            + "' is invalid: use always, or an interval such as 10s",
                    e);
        }
        if (interval.isZero()) {
            options.syncAlways(true);
        } else {
            options.syncAlways(false).syncInterval(interval);
        }
    }

    private static JetStreamLimitOptions limits(NatsBrokerProperties.JetStreamLimits limits) {
        NatsBrokerProperties.JetStreamBatch batch = limits.batch();
        return new JetStreamLimitOptions(
                limits.maxAckPending(),
                limits.maxRequestBatch(),
                limits.duplicateWindow(),
                limits.defaultMaxConsumers(),
                limits.maxHaAssets(),
                new JetStreamBatchOptions(
                        batch.maxInflightPerStream(), batch.maxInflightTotal(), batch.maxMsgs(), batch.timeout()));
    }

    /** The JetStream options of an account; null if JetStream is not enabled for it. */
    static @Nullable JetStreamAccountOptions account(
            String path, NatsBrokerProperties.@Nullable AccountJetStream limits) {
        if (limits == null || !limits.enabled()) {
            return null;
        }
        return JetStreamAccountOptions.builder()
                .maxMemoryBytes(size(path + ".max-memory", limits.maxMemory()))
                .maxFileBytes(size(path + ".max-file", limits.maxFile()))
                .maxStreams(limits.maxStreams())
                .maxConsumers(limits.maxConsumers())
                .maxAckPending(limits.maxAckPending())
                .maxBytesRequired(limits.maxBytesRequired())
                .memoryMaxStreamBytes(size(path + ".memory-max-stream-bytes", limits.memoryMaxStreamBytes()))
                .diskMaxStreamBytes(size(path + ".disk-max-stream-bytes", limits.diskMaxStreamBytes()))
                .build();
    }

    private static long bytes(String name, @Nullable DataSize size) {
        return size == null
                ? JetStreamOptions.AUTOMATIC
                : NatsBrokerOptionsMapper.bytes("jetstream." + name, size, Long.MAX_VALUE);
    }

    /** As in nats.conf, -1 means no limit for an account. */
    private static long size(String name, @Nullable DataSize size) {
        return size == null || size.toBytes() == JetStreamAccountOptions.UNLIMITED
                ? JetStreamAccountOptions.UNLIMITED
                : NatsBrokerOptionsMapper.bytes(name, size, Long.MAX_VALUE);
    }
}
