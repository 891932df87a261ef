package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.JetStreamBatchOptions;
import dev.natsbroker.broker.config.JetStreamLimitOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.limits.AccountResources;
import dev.natsbroker.broker.jetstream.engine.limits.AccountTotals;
import dev.natsbroker.broker.jetstream.engine.limits.StorageUsage;
import dev.natsbroker.broker.jetstream.info.ApiStats;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.JetStreamView;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** JetStream as {@code /varz} shows it, and the first part of {@code /jsz}. */
public record JetStreamVarz(
        Config config, Stats stats, @OmitEmpty @Nullable MetaCluster meta, Limits limits) {
    public static JetStreamVarz of(JetStreamView view) {
        ClusterFigures cluster = new LaneInquiry().cluster(view);
        return new JetStreamVarz(
                Config.of(view.engine()),
                Stats.ofServer(view, cluster == null ? 0 : cluster.groups().size() + 1),
                cluster == null ? null : MetaCluster.of(cluster, view.backlog()),
                Limits.of(view.engine().options().limits()));
    }

    /** A copy for the server's statistics, without the store directory, which is of no concern outside the server. */
    public JetStreamVarz withoutStoreDirectory() {
        return new JetStreamVarz(
                new Config(
                        config.maxMemory(),
                        config.maxStorage(),
                        "",
                        config.syncInterval(),
                        config.syncAlways(),
                        config.domain(),
                        config.compressOk(),
                        config.uniqueTag(),
                        config.strict()),
                stats,
                meta == null ? null : meta.forStatistics(),
                limits);
    }

    /**
     * The configuration.
     *
     * @param syncInterval in nanoseconds; without effect with {@code syncAlways}
     * @param compressOk as nats-server shows it: whether both sizes were configured
     */
    record Config(
            long maxMemory,
            long maxStorage,
            @OmitEmpty String storeDir,
            @OmitEmpty long syncInterval,
            @OmitEmpty boolean syncAlways,
            @OmitEmpty @Nullable String domain,
            @OmitEmpty boolean compressOk,
            @OmitEmpty @Nullable String uniqueTag,
            @OmitEmpty boolean strict) {
        static final Config NONE = new Config(0, 0, "", 0, false, null, false, null, false);

        public static Config of(JetStream engine) {
            JetStreamOptions options = engine.options();
            return new Config(
                    engine.sizes().memoryBytes(),
                    engine.sizes().fileBytes(),
                    options.dataDirectory().toString(),
                    options.syncInterval().toNanos(),
                    options.syncAlways(),
                    options.domain(),
                    options.maxMemoryBytes() > 0 && options.maxFileBytes() > 0,
                    options.uniqueTag(),
                    options.strict());
        }
    }

    /** The usage. For an account, the reserved fields show its limits. */
    record Stats(
            long memory,
            long storage,
            BigInteger reservedMemory,
            BigInteger reservedStorage,
            int accounts,
            int haAssets,
            ApiStats api) {
        static final Stats NONE = new Stats(0, 0, BigInteger.ZERO, BigInteger.ZERO, 0, 0, new ApiStats(0, 0, 0, 0));

        static Stats ofServer(JetStreamView view, int groups) {
            StorageUsage usage = view.engine().usage();
            return new Stats(
                    usage.used(true),
                    usage.used(false),
                    BigInteger.valueOf(usage.reserved(true)),
                    BigInteger.valueOf(usage.reserved(false)),
                    view.engine().accounts().size(),
                    groups,
                    view.api());
        }

        static Stats ofAccount(AccountResources resources) {
            AccountTotals totals = resources.totals();
            JetStreamAccountOptions limits = resources.limits();
            boolean hasTiers = !limits.tiers().isEmpty();
            return new Stats(
                    totals.used(true),
                    totals.used(false),
                    unsigned(hasTiers ? 0 : limits.maxMemoryBytes()),
                    unsigned(hasTiers ? 0 : limits.maxFileBytes()),
                    0,
                    0,
                    totals.api(0));
        }

        /** Unlimited is -1, which nats-server shows as an unsigned number. */
        private static BigInteger unsigned(long value) {
            return new BigInteger(Long.toUnsignedString(value));
        }
    }

    /** The limits for streams and consumers; durations in nanoseconds. Unconfigured limits are omitted. */
    record Limits(
            @OmitEmpty int maxRequestBatch,
            @OmitEmpty int maxAckPending,
            @OmitEmpty int maxHaAssets,
            @OmitEmpty long maxDuplicateWindow,
            @OmitEmpty int maxBatchInflightPerStream,
            @OmitEmpty int maxBatchInflightTotal,
            @OmitEmpty int maxBatchSize,
            @OmitEmpty long maxBatchTimeout,
            @OmitEmpty int defaultMaxConsumers) {
        public static Limits of(JetStreamLimitOptions limits) {
            JetStreamBatchOptions batch = limits.batch();
            JetStreamBatchOptions usual = JetStreamBatchOptions.defaults();
            return new Limits(
                    limits.maxRequestBatch(),
                    limits.maxAckPending(),
                    limits.maxHaAssets(),
                    limits.duplicateWindow().toNanos(),
                    unlessUsual(batch.maxInflightPerStream(), usual.maxInflightPerStream()),
                    unlessUsual(batch.maxInflightTotal(), usual.maxInflightTotal()),
                    unlessUsual(batch.maxMessages(), usual.maxMessages()),
                    batch.timeout().equals(usual.timeout())
                            ? 0
                            : batch.timeout().toNanos(),
                    limits.defaultMaxConsumers());
        }

        private static int unlessUsual(int value, int usual) {
            return value == usual ? 0 : value;
        }
    }
}
