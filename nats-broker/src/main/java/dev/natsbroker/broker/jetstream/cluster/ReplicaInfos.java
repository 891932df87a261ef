package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.Utf8Order;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.json.GoTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Builds the infos of streams of which this server has a follower replica. Thread-safe. */
record ReplicaInfos(ClusterContext cluster, Groups groups) {

    /** Null if this server has no such replica. */
    @Nullable
    CompletableFuture<FollowedStream> of(StreamRecord stream) {
        Groups.Joined group = groups.joined().get(stream.assignment().group());
        StreamReplica copy =
                group == null ? null : group.streams().copy(stream.assignment().copy());
        if (group == null || copy == null || copy.entry() != null) {
            return null;
        }
        return copy.ask(() -> {
            ClusterInfo servers = new ClusterInfos(cluster).ofGroup(stream.key(), group.membership(), null);
            List<ConsumerInfo> consumers = copy.consumers().stream()
                    .filter(kept -> !kept.definition().config().direct())
                    .map(kept -> kept.info(
                            copy.name(),
                            servers,
                            cluster.hosting().setup().clock().now()))
                    .sorted(Comparator.comparing(ConsumerInfo::name, Utf8Order.INSTANCE))
                    .toList();
            return new FollowedStream(
                    stream.account(), infoOf(stream, servers, stateOf(copy.store(), consumers.size())), consumers);
        });
    }

    private StreamInfo infoOf(StreamRecord stream, ClusterInfo servers, StreamState state) {
        JetStream.Setup setup = cluster.hosting().setup();
        return new StreamInfo(
                stream.config(),
                stream.created(),
                state,
                Objects.requireNonNullElse(setup.server().domain(), ""),
                servers,
                null,
                List.of(),
                List.of(),
                setup.clock().now());
    }

    private static StreamState stateOf(StreamStore store, int consumers) {
        return new StreamState(
                store.messages(),
                store.bytes(),
                store.firstSequence(),
                GoTime.ofEpochNanos(store.firstTimeNanos()),
                store.lastSequence(),
                GoTime.ofEpochNanos(store.lastTimeNanos()),
                store.subjectCount(),
                Map.of(),
                store.deletedCount(),
                List.of(),
                null,
                consumers);
    }
}
