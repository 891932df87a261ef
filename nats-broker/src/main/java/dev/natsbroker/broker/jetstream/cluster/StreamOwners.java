package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The places where this server may change streams now. Owned by the control lane. */
final class StreamOwners {

    /** A copy, and where it is. */
    record Held(StreamOwner streamOwner, StreamReplica copy) {

        /** Completes on any lane once all that the copy holds is committed, and no other leader can have acted on this revision before. */
        CompletableFuture<Boolean> committed(long revision) {
            return streamOwner.act(revision, () -> copy.ask(() -> true));
        }
    }

    /** For so long after a hand-over the other servers may not have heard of it. */
    private static final Duration NEWS_TIME = Duration.ofSeconds(1);

    private final ClusterContext cluster;
    private final LocalStreamOwner local;
    private final Map<Long, ReplicatedStreamOwner> led = new TreeMap<>();
    private final List<Long> handedOver = new ArrayList<>();

    StreamOwners(ClusterContext cluster) {
        this.cluster = cluster;
        this.local = new LocalStreamOwner(cluster);
    }

    LocalStreamOwner local() {
        return local;
    }

    /** The groups that this server leads, by their ids. */
    Map<Long, ReplicatedStreamOwner> led() {
        return led;
    }

    /** Remembers a hand-over of a group until a moment after its end. */
    void trackTransfer(long group, CompletableFuture<?> transfer) {
        handedOver.add(group);
        transfer.whenComplete((done, failure) -> cluster.clusterClock()
                .after(NEWS_TIME, cluster.control(), () -> handedOver.remove(Long.valueOf(group))));
    }

    /** Whether this server is handing a group over, or has just done so. */
    boolean hasHandedOver(long group) {
        return handedOver.contains(group);
    }

    /** Those that may act on the catalog as this server knows it. */
    List<StreamOwner> acting() {
        List<StreamOwner> all = new ArrayList<>(led.values());
        all.add(local);
        all.removeIf(streamOwner -> !streamOwner.accepts(cluster.catalog().revision()));
        return all;
    }

    /** The one of them that a site names, or null. */
    @Nullable
    StreamOwner of(Assignment assignment) {
        StreamOwner streamOwner = assignment.isReplicated() ? led.get(assignment.group()) : local;
        return streamOwner != null
                        && streamOwner.holds(assignment)
                        && streamOwner.accepts(cluster.catalog().revision())
                ? streamOwner
                : null;
    }

    /** The copy that a site names, if it is in one of them. */
    @Nullable
    Held find(StreamKey key, Assignment assignment) {
        StreamOwner streamOwner = of(assignment);
        if (streamOwner != null) {
            for (StreamReplica copy : streamOwner.copiesOf(key)) {
                if (cluster.numberOf(copy) == assignment.copy()) {
                    return new Held(streamOwner, copy);
                }
            }
        }
        return null;
    }

    /** The copy that counts; fails with 10008 if this server does not lead it. */
    Held require(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        Held held = stream == null ? null : find(key, stream.assignment());
        if (held == null) {
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
        return held;
    }

    /** The stream if it runs on this server, or null. */
    @Nullable
    StreamEntry running(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        Held held = stream == null ? null : find(key, stream.assignment());
        StreamEntry entry = held == null ? null : held.copy.entry();
        return entry != null && entry.account().find(key.name()) == entry ? entry : null;
    }
}
