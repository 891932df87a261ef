package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.OptionProperties.bytes;

import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.JetStreamKeys;
import dev.natsbroker.broker.config.StoreCipher;
import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.util.unit.DataSize;

/** Maps the JetStream properties that differ from their keys, and those of an account. */
final class JetStreamMapping {
    private static final ConfigurationPropertyName BLOCK =
            ConfigurationPropertyName.of(NatsBrokerProperties.PREFIX + ".jetstream");

    private JetStreamMapping() {}

    static void addTo(OptionValues values, OptionProperties properties) {
        Duration interval = syncInterval(properties.released().jetstream().syncInterval());
        if (!interval.isZero()) {
            values.set(JetStreamKeys.SYNC_ALWAYS, false).set(JetStreamKeys.SYNC_INTERVAL, interval);
        }
        values.set(JetStreamKeys.CIPHER, cipher((String) properties.get("jetstream.cipher")));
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

    /** As in nats.conf: an interval, or zero for {@code always}. */
    private static Duration syncInterval(String text) {
        try {
            return text.isBlank() || text.strip().equalsIgnoreCase("always")
                    ? Duration.ZERO
                    : Quantities.duration(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    BLOCK + ".sync-interval '" + text + "' is invalid: use always, or an interval such as 10s", e);
        }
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

    /** As in nats.conf, -1 means no limit for an account. */
    private static long size(String name, @Nullable DataSize size) {
        return size == null || size.toBytes() == JetStreamAccountOptions.UNLIMITED
                ? JetStreamAccountOptions.UNLIMITED
                : bytes(name, size, Long.MAX_VALUE);
    }
}
