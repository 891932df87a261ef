package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.LostData;
import dev.natsbroker.broker.jetstream.info.StreamAlternate;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import dev.natsbroker.broker.jetstream.rules.Extensions;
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

    /** The current info of a stream, without its subjects and deleted sequences. Called on its lane. */
    public static StreamInfo of(StreamConsumers consumers) {
        Stream stream = consumers.stream();
        String domain = stream.host().domain();
        return new StreamInfo(
                stream.config(),
                stream.created(),
                state(consumers),
                domain == null ? "" : domain,
                stream.host().cluster(),
                stream.mirrorInfo(),
                stream.sourceInfos(),
                List.of(),
                stream.services().clock().now(),
                Extensions.inForce(stream.config()));
    }

    /** The current state of a stream. Called on its lane. */
    public static StreamState state(StreamConsumers consumers) {
        StreamSummary state = consumers.stream().operations().state(false, "");
        StoreDamage damage = state.damage();
        return new StreamState(
                state.messages(),
                state.bytes(),
                state.firstSequence(),
                GoTime.ofEpochNanos(state.firstTimeNanos()),
                state.lastSequence(),
                GoTime.ofEpochNanos(state.lastTimeNanos()),
                state.subjectCount(),
                Map.of(),
                state.deletedCount(),
                List.of(),
                damage == null ? null : new LostData(damage.sequences(), damage.bytes()),
                consumers.count());
    }

    /** A copy with the configuration as a server of this version shows it. */
    public static StreamInfo shown(StreamInfo info, String serverVersion) {
        StreamConfig config = ApiLevel.shown(info.config(), serverVersion);
        return copy(info, config, info.state(), info.domain(), info.cluster(), info.alternates());
    }

    /** A copy without the domain, which the response to a create request omits. */
    public static StreamInfo withoutDomain(StreamInfo info) {
        return copy(info, info.config(), info.state(), "", info.cluster(), info.alternates());
    }

    /** A copy with the given cluster info. */
    public static StreamInfo withCluster(StreamInfo info, ClusterInfo cluster) {
        return copy(info, info.config(), info.state(), info.domain(), cluster, info.alternates());
    }

    /** A copy with the given alternates: the streams that have the same messages. */
    public static StreamInfo withAlternates(StreamInfo info, List<StreamAlternate> alternates) {
        return copy(info, info.config(), info.state(), info.domain(), info.cluster(), alternates);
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
        return copy(info, info.config(), part, info.domain(), info.cluster(), info.alternates());
    }

    private static StreamInfo copy(
            StreamInfo info,
            StreamConfig config,
            StreamState state,
            String domain,
            @Nullable ClusterInfo cluster,
            List<StreamAlternate> alternates) {
        return new StreamInfo(
                config,
                info.created(),
                state,
                domain,
                cluster,
                info.mirror(),
                info.sources(),
                alternates,
                info.time(),
                info.inForce());
    }
}
