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
import dev.natsbroker.broker.jetstream.info.ApiBacklog;
import dev.natsbroker.broker.jetstream.info.ApiStats;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.replica.CheckpointStatus;
import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.JetStreamView;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * JetStream as {@code /varz} shows it, and the first part of {@code /jsz}. Durations are in nanoseconds.
 *
 * @param cluster null on a standalone server
 */
public record JetStreamVarz(JetStreamView view, @Nullable ClusterFigures cluster) {

    public static JetStreamVarz of(JetStreamView view) {
        return new JetStreamVarz(view, new LaneInquiry().cluster(view));
    }

    public JsonObject forVarz() {
        return of(config(true), meta(true));
    }

    /**
     * For the server's statistics. The store directory is of no concern outside the server, and only the leader lists the other servers: tools flag
     * any replica that is not marked current.
     */
    public JsonObject forStatistics() {
        boolean isOfLeader = !leader().isEmpty()
                && replicas().stream().noneMatch(other -> other.name().equals(leader()));
        return of(config(false), meta(isOfLeader));
    }

    private JsonObject of(JsonObject config, @Nullable JsonObject meta) {
        return new JsonObject()
                .with("config", config)
                .with("stats", stats())
                .withNonEmpty("meta", meta)
                .with("limits", limits());
    }

    JsonObject config(boolean withDirectory) {
        JetStream engine = view.engine();
        JetStreamOptions options = engine.options();
        boolean areSizesConfigured = options.maxMemoryBytes() > 0 && options.maxFileBytes() > 0;
        return new JsonObject()
                .with("max_memory", engine.sizes().memoryBytes())
                .with("max_storage", engine.sizes().fileBytes())
                .withNonEmpty(
                        "store_dir", withDirectory ? options.dataDirectory().toString() : null)
                .withNonEmpty("sync_interval", options.syncInterval().toNanos())
                .withNonEmpty("sync_always", options.syncAlways())
                .withNonEmpty("domain", options.domain())
                .withNonEmpty("compress_ok", areSizesConfigured) // as nats-server shows it
                .withNonEmpty("unique_tag", options.uniqueTag())
                .withNonEmpty("strict", options.strict());
    }

    Stats stats() {
        StorageUsage usage = view.engine().usage();
        return new Stats(
                usage.used(true),
                usage.used(false),
                BigInteger.valueOf(usage.reserved(true)),
                BigInteger.valueOf(usage.reserved(false)),
                view.engine().accounts().size(),
                cluster == null ? 0 : cluster.haAssets() + 1, // as with nats-server, the meta group counts
                view.api());
    }

    /** The limits for streams and consumers that are configured. */
    JsonObject limits() {
        JetStreamLimitOptions limits = view.engine().options().limits();
        JetStreamBatchOptions batch = limits.batch();
        return new JsonObject()
                .withNonEmpty("max_request_batch", limits.maxRequestBatch())
                .withNonEmpty("max_ack_pending", limits.maxAckPending())
                .withNonEmpty("max_ha_assets", limits.maxHaAssets())
                .withNonEmpty("max_duplicate_window", limits.duplicateWindow().toNanos())
                .withNonEmpty(
                        "max_batch_inflight_per_stream",
                        unlessUsual(batch, JetStreamBatchOptions::maxInflightPerStream))
                .withNonEmpty("max_batch_inflight_total", unlessUsual(batch, JetStreamBatchOptions::maxInflightTotal))
                .withNonEmpty("max_batch_size", unlessUsual(batch, JetStreamBatchOptions::maxMessages))
                .withNonEmpty(
                        "max_batch_timeout",
                        unlessUsual(batch, each -> each.timeout().toNanos()))
                .withNonEmpty("default_max_consumers", limits.defaultMaxConsumers());
    }

    private static long unlessUsual(JetStreamBatchOptions batch, ToLongFunction<JetStreamBatchOptions> limit) {
        long value = limit.applyAsLong(batch);
        return value == limit.applyAsLong(JetStreamBatchOptions.defaults()) ? 0 : value;
    }

    /** The meta group; null on a standalone server. During a rescue its quorum is lowered, until the group has continued. */
    @Nullable
    JsonObject meta(boolean withReplicas) {
        if (cluster == null) {
            return null;
        }
        ClusterFigures.Group meta = cluster.meta();
        int voters = meta == null ? 0 : meta.status().log().voters().size();
        int majority = meta == null ? 0 : voters / 2 + 1;
        boolean isLowered = cluster.loweredQuorum() > 0;
        ApiBacklog backlog = view.backlog();
        return new JsonObject()
                .withNonEmpty("name", cluster.cluster())
                .withNonEmpty("leader", leader())
                .withNonEmpty("peer", leader().isEmpty() ? "" : ShortHash.of(leader()))
                .withNonEmpty("replicas", withReplicas ? replicas() : null)
                .with("cluster_size", voters)
                .with("quorum_needed", isLowered ? cluster.loweredQuorum() : majority)
                .withNonEmpty("rescue", isLowered)
                .with("pending", backlog.waiting())
                .with("pending_requests", backlog.waitingRequests())
                .with("pending_infos", backlog.waitingInfos())
                .with("snapshot", meta == null ? new Snapshot(0, 0, GoTime.ZERO, 0) : Snapshot.of(meta.status()));
    }

    /** The meta leader; empty if there is none. */
    String leader() {
        ClusterFigures.Group meta = cluster == null ? null : cluster.meta();
        return meta == null ? "" : meta.leader();
    }

    private List<PeerInfo> replicas() {
        ClusterFigures.Group meta = cluster == null ? null : cluster.meta();
        return meta == null ? List.of() : meta.replicas();
    }

    /** This server's last checkpoint of the meta group, and the entries after it. Its time is Go's zero if there was none since the start. */
    private record Snapshot(
            long pendingEntries,
            long pendingSize,
            Instant lastTime,
            @OmitEmpty long lastDuration) {

        static Snapshot of(ReplicaStatus replica) {
            CheckpointStatus last = replica.checkpoint();
            Instant time = Objects.requireNonNullElse(last.time(), GoTime.ZERO);
            return new Snapshot(Math.max(0, replica.applied() - last.index()), last.bytesSince(), time, last.nanos());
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
}
