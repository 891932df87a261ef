package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.LostData;
import dev.natsbroker.broker.jetstream.info.StreamAlternate;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.StoreDamage;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.StreamSummary;
import dev.natsbroker.broker.json.GoTime;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the StreamInfo that clients see. */
public final class StreamInfos {
    private StreamInfos() {}

    /**
     * The current info of a stream. Called on its lane.
     *
     * @param deletedDetails whether deleted sequences are listed
     * @param subjectsFilter which subjects are listed; empty for none
     */
    public static StreamInfo of(StreamConsumers consumers, boolean deletedDetails, String subjectsFilter) {
        Stream stream = consumers.stream();
        String domain = stream.host().domain();
        return new StreamInfo(
                stream.config(),
                stream.created(),
                state(consumers, deletedDetails, subjectsFilter),
                domain == null ? "" : domain,
                stream.host().cluster(),
                stream.mirrorInfo(),
                stream.sourceInfos(),
                List.of(),
                stream.services().clock().now());
    }

    /** The current state of a stream. Called on its lane. */
    public static StreamState state(StreamConsumers consumers, boolean deletedDetails, String subjectsFilter) {
        StreamSummary state = consumers.stream().operations().state(deletedDetails, subjectsFilter);
        Map<String, Long> subjects = state.subjects();
        List<Long> deleted = state.deleted();
        StoreDamage damage = state.damage();
        return new StreamState(
                state.messages(),
                state.bytes(),
                state.firstSequence(),
                GoTime.ofEpochNanos(state.firstTimeNanos()),
                state.lastSequence(),
                GoTime.ofEpochNanos(state.lastTimeNanos()),
                state.subjectCount(),
                subjects == null ? Map.of() : subjects,
                state.deletedCount(),
                deleted == null ? List.of() : deleted,
                damage == null ? null : new LostData(damage.sequences(), damage.bytes()),
                consumers.count());
    }

    /** A copy with another configuration. */
    public static StreamInfo withConfig(StreamInfo info, StreamConfig config) {
        return copy(info, config, info.state(), info.domain(), info.cluster());
    }

    /** A copy without the domain, which the response to a create request omits. */
    public static StreamInfo withoutDomain(StreamInfo info) {
        return copy(info, info.config(), info.state(), "", info.cluster());
    }

    /** A copy with the given cluster info. */
    public static StreamInfo withCluster(StreamInfo info, ClusterInfo cluster) {
        return copy(info, info.config(), info.state(), info.domain(), cluster);
    }

    /** A copy with the given alternates: the streams that have the same messages. */
    public static StreamInfo withAlternates(StreamInfo info, List<StreamAlternate> alternates) {
        return new StreamInfo(
                info.config(),
                info.created(),
                info.state(),
                info.domain(),
                info.cluster(),
                info.mirror(),
                info.sources(),
                alternates,
                info.time());
    }

    /** A copy with these subjects and deleted sequences. */
    public static StreamInfo withDetails(StreamInfo info, Map<String, Long> subjects, List<Long> deleted) {
        StreamState state = info.state();
        StreamState part = new StreamState(
                state.messages(),
                state.bytes(),
                state.firstSeq(),
                state.firstTime(),
                state.lastSeq(),
                state.lastTime(),
                state.numSubjects(),
                subjects,
                state.numDeleted(),
                deleted,
                state.lost(),
                state.consumers());
        return copy(info, info.config(), part, info.domain(), info.cluster());
    }

    private static StreamInfo copy(
            StreamInfo info, StreamConfig config, StreamState state, String domain, @Nullable ClusterInfo cluster) {
        return new StreamInfo(
                config,
                info.created(),
                state,
                domain,
                cluster,
                info.mirror(),
                info.sources(),
                info.alternates(),
                info.time());
    }
}
