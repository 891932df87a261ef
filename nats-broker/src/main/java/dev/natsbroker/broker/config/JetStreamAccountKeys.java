package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.JetStreamSizes;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The keys of {@code jetstream} in an account.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class JetStreamAccountKeys {

    static final OptionBlock BLOCK = new OptionBlock();

    private static final int UNLIMITED = JetStreamAccountOptions.UNLIMITED;
    private static final OptionType<Long> SIZE = OptionType.SIZE.inFile(JetStreamAccountKeys::size);
    private static final OptionType<Integer> COUNT =
            OptionType.INTEGER.inFile(entry -> ConfigScalars.toInt(size(entry)));
    private static final OptionType<Boolean> FLAG = OptionType.BOOLEAN.inFile(
            entry -> entry.expect(entry.value().booleanOrNull(), "Expected a parseable bool for {key}, got {value}"));

    static final Option<Long> MAX_MEMORY =
            BLOCK.option(SIZE, -1L, "max_memory", "max_mem", "memory", "mem").doc("total bytes of memory streams");
    static final Option<Long> MAX_FILE = BLOCK.option(SIZE, -1L, "max_store", "max_file", "max_disk", "store", "disk")
            .doc("total bytes of file streams");
    static final Option<Integer> MAX_STREAMS =
            BLOCK.option(COUNT, UNLIMITED, "max_streams", "streams").doc("number of streams");
    static final Option<Integer> MAX_CONSUMERS = BLOCK.option(COUNT, UNLIMITED, "max_consumers", "consumers")
            .doc(
                    "consumers per stream; a stream cannot set a higher limit. The consumers of mirrors and sources are counted apart, against the higher of this limit and `default_max_consumers`");
    static final Option<Integer> MAX_ACK_PENDING =
            BLOCK.option(COUNT, UNLIMITED, "max_ack_pending").doc("upper limit for a consumer's `max_ack_pending`");
    static final Option<Boolean> MAX_BYTES_REQUIRED = BLOCK.option(
                    FLAG, false, "max_bytes_required", "max_stream_bytes", "max_bytes")
            .doc("whether every stream must set `max_bytes`");
    static final Option<Long> MEMORY_MAX_STREAM_BYTES = BLOCK.option(
                    SIZE, -1L, "memory_max_stream_bytes", "mem_max_stream_bytes")
            .doc("upper limit for a memory stream's `max_bytes`");
    static final Option<Long> DISK_MAX_STREAM_BYTES = BLOCK.option(
                    SIZE, -1L, "disk_max_stream_bytes", "store_max_stream_bytes")
            .doc("upper limit for a file stream's `max_bytes`");

    static {
        BLOCK.ignored(JetStreamAccountKeys::clusterTraffic, "cluster_traffic");
    }

    private JetStreamAccountKeys() {}

    /** Reads a switch or a map of limits; returns null if the account has no JetStream. */
    public static @Nullable JetStreamAccountOptions read(ConfigEntry entry) {
        if (entry.value().mapOrNull() == null) {
            return JetStreamSizes.isEnabled(entry.value()) ? JetStreamAccountOptions.unlimited() : null;
        }
        return new JetStreamAccountOptions.Builder(BLOCK.read(entry)).build();
    }

    private static long size(ConfigEntry entry) {
        return entry.expect(entry.value().integerOrNull(), "Expected a parseable size for {key}, got {value}");
    }

    private static void clusterTraffic(ConfigEntry entry) {
        String expected = "'system' or 'owner' string value for {key}, got {value}";
        switch (entry.expect(entry.value().stringOrNull(), "Expected either " + expected)) {
            case "system", "" -> {}
            case "owner" -> entry.withoutEffect("replicas always use the system account");
            default -> throw entry.unexpected("Expected " + expected);
        }
    }
}
