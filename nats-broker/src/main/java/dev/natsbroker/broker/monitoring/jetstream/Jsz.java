package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.json.Inline;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.operation.OperationStatus;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The page {@code /jsz}: JetStream of the server.
 *
 * @param total the number of accounts with JetStream, whatever is shown of them
 * @param own the fields that nats-server does not have
 */
record Jsz(
        @Inline JetStreamVarz.Stats stats,
        String serverId,
        Instant now,
        @OmitEmpty boolean disabled,
        JetStreamVarz.Config config,
        @OmitEmpty JetStreamVarz.@Nullable Limits limits,
        @Inline Totals totals,
        @OmitEmpty @Nullable MetaCluster metaCluster,
        @OmitEmpty List<AccountDetail> accountDetails,
        int total,
        @Inline Own own) {

    /**
     * Sums over all accounts.
     *
     * @param streamsLeader shown with {@code raft}: those that are led here, all on a standalone server
     */
    record Totals(
            int streams,
            @OmitEmpty int streamsLeader,
            int consumers,
            @OmitEmpty int consumersLeader,
            long messages,
            long bytes) {
        static final Totals NONE = new Totals(0, 0, 0, 0, 0, 0);
    }

    /** One account. */
    record AccountDetail(
            String name,
            String id,
            @Inline JetStreamVarz.Stats stats,
            @OmitEmpty List<StreamDetail> streamDetail,
            @OmitEmpty @Nullable Selected selection) {}

    /**
     * Shown if the request selects streams.
     *
     * @param total the number of selected streams, before the limit
     * @param deadLetterSubjects also those of streams that need no attention
     */
    record Selected(int total, @OmitEmpty List<String> deadLetterSubjects) {}

    /** One stream. */
    record StreamDetail(
            String name,
            Instant created,
            ClusterInfo cluster,
            @OmitEmpty @Nullable StreamConfig config,
            StreamState state,
            @OmitEmpty List<ConsumerInfo> consumerDetail,
            @OmitEmpty List<ConsumerInfo> directConsumerDetail,
            @OmitEmpty @Nullable StreamSourceInfo mirror,
            @OmitEmpty List<StreamSourceInfo> sources,
            @OmitEmpty String streamRaftGroup,
            @OmitEmpty List<ConsumerGroup> consumerRaftGroups) {}

    /** A consumer, and the name by which tools find its replicas. */
    record ConsumerGroup(String name, String raftGroup) {}

    /**
     * The fields that nats-server does not have.
     *
     * @param sync {@code always}: an acknowledged message is on the disk; {@code lazy}: it is there after {@code sync_interval}
     * @param journal the journal statistics
     * @param problems the current problems
     * @param catchingUp the replicas of this server that catch up or are repaired
     * @param operations the operations that this server drives
     * @param unservedAccounts accounts that have stored streams, but no JetStream by the configuration
     */
    record Own(
            @OmitEmpty String sync,
            @OmitEmpty @Nullable Journal journal,
            @OmitEmpty List<JetStreamProblem> problems,
            @OmitEmpty List<ClusterFigures.CatchUp> catchingUp,
            @OmitEmpty List<OperationStatus> operations,
            @OmitEmpty List<String> unservedAccounts,
            @OmitEmpty @Nullable DiskSpace disk) {
        static final Own NONE = new Own("", null, List.of(), List.of(), List.of(), List.of(), null);
    }

    /** The file system of the store. */
    record DiskSpace(long freeBytes) {}

    /**
     * The journals of all lanes together.
     *
     * @param syncTime nanoseconds spent in fsync
     * @param maxSyncTime the longest fsync
     * @param waiting responses that wait for the disk
     * @param overloaded whether checkpoints do not keep up, or the disk is full
     */
    record Journal(
            int lanes,
            long syncs,
            long syncTime,
            long maxSyncTime,
            int waiting,
            long waitingBytes,
            @OmitEmpty boolean overloaded) {}
}
